# tests/fuzz/fuzz_x.c is a target, with its corpus in tests/fuzz/corpus/x.
FUZZ_TARGETS := $(sort $(patsubst tests/fuzz/fuzz_%.c,%,$(wildcard tests/fuzz/fuzz_*.c)))

# make check gives each target its corpus, as a plain program: no libFuzzer, any compiler, any sanitizer
REPLAY_BINS = $(FUZZ_TARGETS:%=$(BUILD)/replay/%)
$(BUILD)/replay/%: $(BUILD)/obj/tests/fuzz/fuzz_%.o $(BUILD)/obj/tests/fuzz/replay.o $(BUILD)/libtestsupport.a $(LIBS)
	@mkdir -p $(@D)
	$(LINK) $^ $(LDLIBS_ALL)

# make fuzz: each target runs for FUZZ_SECONDS on a copy of its corpus; what it finds stays in $(BUILD)/fuzz/found
FUZZ_SECONDS ?= 60
FUZZ_ONLY ?= $(FUZZ_TARGETS)
FUZZ_CFLAGS = -O1 -g -fno-omit-frame-pointer -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all -DCOALMINE_PRECONDITIONS
.PHONY: fuzz fuzz-programs
fuzz: $(BUILD)/.deps-fuzz
	+$(MAKE) BUILD=$(BUILD)/fuzz CC=clang-22 CFLAGS='$(FUZZ_CFLAGS)' fuzz-programs
	@BUILD=$(BUILD)/fuzz FUZZ_SECONDS=$(FUZZ_SECONDS) tests/fuzz/run $(FUZZ_ONLY)
fuzz-programs: $(FUZZ_TARGETS:%=$(BUILD)/fuzz_%)
# OSS-Fuzz brings engines of its own, written in C++ (tests/fuzz/oss-fuzz)
FUZZ_LINK ?= $(CC) $(CFLAGS)
FUZZ_ENGINE ?= -fsanitize=fuzzer
$(BUILD)/fuzz_%: $(BUILD)/obj/tests/fuzz/fuzz_%.o $(BUILD)/libtestsupport.a $(LIBS)
	$(FUZZ_LINK) $(LDFLAGS) -o $@ $(FUZZ_ENGINE) $< $(BUILD)/libtestsupport.a $(LIBS) $(LDLIBS_ALL)
