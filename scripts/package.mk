# Installing, and what a release is made of. docs/start/install.md tells how to use each target.

# ---- make install, make uninstall ---------------------------------------------------------------------------
DESTDIR ?=
STRIP   ?= strip
# a program that runs on this machine and prints the manual: another than the installed one when that is for another
MANUAL  ?= $(BUILD)/coalmine
# `make PREFIX=~/.local` hands the tilde over as it is
PLACE    = $(DESTDIR)$(patsubst ~/%,$(HOME)/%,$(PREFIX))
INSTALLED_PREFIX = $(patsubst ~/%,$(HOME)/%,$(PREFIX))

.PHONY: install uninstall
install: $(BUILD)/.deps-build $(BUILD)/coalmine
	@STRIP='$(STRIP)' scripts/package/install '$(BUILD)/coalmine' '$(MANUAL)' '$(PLACE)' '$(INSTALLED_PREFIX)'
uninstall:
	@scripts/package/uninstall '$(PLACE)'
CHECK_SCRIPTS += tests/package/install.sh tests/package/version.sh

# ---- packages: make deb, make deb ARCH=arm64, make dist -------------------------------------------------------
# What is packed is built apart, without debug information: so its bytes do not depend on the folder. Another
# architecture is built against Debian's libraries for it, unpacked in a folder of their own.
HOST_ARCH  = $(shell dpkg --print-architecture 2>/dev/null)
ARCH      ?= $(HOST_ARCH)
ARCHES    ?= amd64 arm64 armhf
RELEASE   ?= $(BUILD)/release
PACK       = $(BUILD)/package
PACK_CFLAGS = -O2 -fno-omit-frame-pointer -fstack-protector-strong -D_FORTIFY_SOURCE=2 -D_FILE_OFFSET_BITS=64
LIBRARIES := ca-certificates libc6-dev libcjson-dev libcurl4-openssl-dev libmicrohttpd-dev libsqlite3-dev libssl-dev libyaml-dev libzstd-dev tzdata
triplet_amd64 := x86_64-linux-gnu
triplet_arm64 := aarch64-linux-gnu
triplet_armhf := arm-linux-gnueabihf
cross = $(if $(filter-out $(HOST_ARCH),$1),CC='$(triplet_$1)-gcc --sysroot=$(abspath $(PACK)/root-$1)' AR=$(triplet_$1)-ar)

.PHONY: deb dist FORCE
.PRECIOUS: $(PACK)/%/coalmine
$(PACK)/%/coalmine: FORCE $(if $(page_needed),$(PAGE)) | $(BUILD)/.deps-package
	@$(if $(call cross,$*),scripts/deps.sh cross-$* && scripts/package/root $* $(PACK)/root-$* $(LIBRARIES))
	+@$(MAKE) --no-print-directory -s BUILD=$(PACK)/$* $(call cross,$*) CFLAGS='$(PACK_CFLAGS)' LDFLAGS='-Wl,-z,relro,-z,now' $@

# PACKED=build/coalmine packs the program that is there, which saves a test the second build
PACKED ?= $(PACK)/$(ARCH)/coalmine
deb: $(PACKED) $(BUILD)/coalmine
	@STRIP=$(triplet_$(ARCH))-strip scripts/package/deb $(ARCH) $(VERSION) $< $(BUILD)/coalmine $(RELEASE)
dist: | $(BUILD)/.deps-package
	@scripts/package/dist $(VERSION) $(RELEASE)

# ---- images: make image, make image-loadtester -------------------------------------------------------------------
# One file for all of ARCHES, written without a container engine.
# Where images and charts go. The images are named after it, and the packed charts name the images there.
REGISTRY ?= ghcr.io/coalmine-dev
.PHONY: image packages
packages:
	+@for arch in $(ARCHES); do $(MAKE) --no-print-directory deb ARCH=$$arch || exit 1; done
image: packages
	@for arch in $(ARCHES); do scripts/package/root $$arch $(PACK)/root-$$arch $(LIBRARIES) && \
	    scripts/package/rootfs $$arch $(PACK)/root-$$arch $(RELEASE)/coalmine_$(VERSION)_$$arch.deb $(PACK)/image-$$arch || exit 1; done
	@scripts/package/oci $(RELEASE)/coalmine-image-$(VERSION).tar $(REGISTRY)/coalmine $(VERSION) '["/usr/bin/coalmine"]' \
	    $(foreach arch,$(ARCHES),$(arch)=$(PACK)/image-$(arch))

# The load tester's image has what hooks call besides: Go builds some of it
HOOK_PACKAGES := bash bats ca-certificates coreutils curl dash findutils grep jq mawk netbase sed tzdata wrk \
    libcjson1 libcurl4 libmicrohttpd12 libsqlite3-0 libssl3 libyaml-0-2 libzstd1
# Most of the time goes into these; name fewer for a smaller image.
HOOK_TOOLS ?= ghz grpc_health_probe helm hey kubectl
.PHONY: image-loadtester
image-loadtester: packages
	@for arch in $(ARCHES); do scripts/package/tools $$arch $(PACK)/tools-$$arch $(HOOK_TOOLS) && \
	    scripts/package/root $$arch $(PACK)/root-hooks-$$arch $(HOOK_PACKAGES) && \
	    scripts/package/rootfs $$arch $(PACK)/root-hooks-$$arch $(RELEASE)/coalmine_$(VERSION)_$$arch.deb $(PACK)/image-loadtester-$$arch && \
	    scripts/package/rootfs-tools $(PACK)/root-hooks-$$arch $(PACK)/tools-$$arch $(PACK)/image-loadtester-$$arch $(HOOK_TOOLS) || exit 1; done
	@scripts/package/oci $(RELEASE)/coalmine-loadtester-image-$(VERSION).tar $(REGISTRY)/coalmine-loadtester $(VERSION) '["/usr/bin/coalmine", "loadtester"]' \
	    $(foreach arch,$(ARCHES),$(arch)=$(PACK)/image-loadtester-$(arch))

# ---- a release: make release builds its files, make push and make publish bring them to people -----------------------
# ONLY=images: push and sign nothing else
ONLY     ?=
.PHONY: charts manifests sbom checksums release push sign publish
charts: | $(BUILD)/.deps-package
	@scripts/package/charts $(VERSION) $(REGISTRY) $(RELEASE)
manifests: | $(BUILD)/.deps-package
	@scripts/package/manifests $(VERSION) $(REGISTRY) $(RELEASE)
sbom: image image-loadtester
	@scripts/package/sbom coalmine $(VERSION) $(ARCHES:%=$(PACK)/image-%) >$(RELEASE)/coalmine-image-$(VERSION).spdx.json
	@scripts/package/sbom coalmine-loadtester $(VERSION) $(ARCHES:%=$(PACK)/image-loadtester-%) >$(RELEASE)/coalmine-loadtester-image-$(VERSION).spdx.json
checksums:
	@cd $(RELEASE) && rm -f SHA256SUMS && sha256sum -- * >.sums && mv .sums SHA256SUMS && cat SHA256SUMS
# TAG=v1.2.3 makes sure that the tag is that of the version
release:
	@[ -z '$(TAG)' ] || [ '$(TAG)' = 'v$(VERSION)' ] || { echo "the tag is $(TAG), the Makefile has version $(VERSION)" >&2; exit 1; }
	@rm -rf $(RELEASE)
	+@for step in dist packages image image-loadtester sbom charts manifests checksums; do $(MAKE) --no-print-directory $$step || exit 1; done
push:
	@scripts/package/push $(VERSION) $(REGISTRY) $(RELEASE) $(ONLY)
sign:
	@scripts/package/sign $(VERSION) $(REGISTRY) $(RELEASE) $(ONLY) >$(BUILD)/signed.txt && cat $(BUILD)/signed.txt
publish:
	scripts/package/notes $(VERSION) >$(BUILD)/notes.md
	gh release create v$(VERSION) --title 'Coalmine $(VERSION)' --notes-file $(BUILD)/notes.md $(RELEASE)/*

# Packages, archive and image do their job where nothing else of Coalmine is: an hour, and root for the roots
.PHONY: package-check
package-check: all | $(BUILD)/.deps-package
	@BUILD=$(BUILD) JOBS=1 tests/run tests/package/source.sh tests/package/image.sh tests/package/loadtester.sh tests/package/fresh.sh tests/package/workflow.sh

# The program compiles and links for macOS. Another system: PORTABLE=x86_64-linux-musl
PORTABLE ?= aarch64-macos
.PHONY: portable-check
portable-check: all
	+@BUILD=$(BUILD) tests/package/portable $(PORTABLE) || [ $$? -eq 77 ]
