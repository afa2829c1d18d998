# Installing, and what a release is made of. docs/start/install.md tells how to use each target.
# REPOSITORY=OWNER/NAME says who publishes, and everything that is packed follows it (scripts/package/owner.sh).

# ---- make install, make uninstall ---------------------------------------------------------------------------
DESTDIR ?=
STRIP   ?= strip
# a program that runs on this machine and prints the manual: another than the installed one when that is for another
MANUAL  ?= $(BUILD)/coalmine
# `make PREFIX=~/.local` hands the tilde over as it is
PLACE    = $(DESTDIR)$(patsubst ~/%,$(HOME)/%,$(PREFIX))
INSTALLED_PREFIX = $(patsubst ~/%,$(HOME)/%,$(PREFIX))

.PHONY: install uninstall
install: | $(filter all ui,$(MAKECMDGOALS))
	+@$(BUILD_QUIETLY)
	@[ -f $(PAGE) ] || echo "coalmine ui and the playground will have no page: install node and npm, and run make install again" >&2
	@STRIP='$(STRIP)' scripts/package/install '$(BUILD)/coalmine' '$(MANUAL)' '$(PLACE)' '$(INSTALLED_PREFIX)'
uninstall:
	@scripts/package/uninstall '$(PLACE)'

# ---- packages: make deb, make deb ARCH=arm64, make dist -------------------------------------------------------
# What is packed is built apart, without debug information: so its bytes do not depend on the folder. Another
# architecture is built against Debian's libraries for it, unpacked in a folder of their own.
HOST_ARCH  = $(shell dpkg --print-architecture 2>/dev/null)
ARCH      ?= $(HOST_ARCH)
ARCHES    ?= amd64 arm64 armhf
RELEASE   ?= $(BUILD)/release
PACK       = $(BUILD)/package
PACK_CFLAGS = -O2 -fno-omit-frame-pointer -fstack-protector-strong -D_FORTIFY_SOURCE=2 -D_FILE_OFFSET_BITS=64
LIBRARIES := ca-certificates libc6-dev libcjson-dev libcurl4-openssl-dev libmicrohttpd-dev libnghttp2-dev libsqlite3-dev libssl-dev libutf8proc-dev libyaml-dev libzstd-dev tzdata
triplet_amd64 := x86_64-linux-gnu
triplet_arm64 := aarch64-linux-gnu
triplet_armhf := arm-linux-gnueabihf
# Debian's cross compilers are too old for the code, so they only bring the linker and libgcc.
cross = $(if $(filter-out $(HOST_ARCH),$1),CC='clang-22 --target=$(triplet_$1) --gcc-toolchain=/usr --sysroot=$(abspath $(PACK)/root-$1)' AR=$(triplet_$1)-ar)

# These goals download Debian's libraries. On other systems, they stop before anything is compiled.
debian_goals := $(filter image image-loadtester tarball,$(MAKECMDGOALS))
given_settings = $(foreach name,ARCH ARCHES HOOK_TOOLS REGISTRY REPOSITORY,$(if $(filter command,$(origin $(name))),'$(name)="$($(name))"'))
ifneq ($(debian_goals),)
$(if $(shell scripts/package/needs-debian $(debian_goals) $(given_settings) || echo no),$(error $(debian_goals) needs Debian))
endif

.PHONY: deb dist FORCE
.PRECIOUS: $(PACK)/%/coalmine
$(PACK)/%/coalmine: FORCE $(if $(page_needed),$(PAGE)) | $(BUILD)/.deps-package
	@$(if $(call cross,$*),scripts/deps.sh cross cross-$* && scripts/package/root $* $(PACK)/root-$* $(LIBRARIES))
	+@$(MAKE) --no-print-directory -s BUILD=$(PACK)/$* $(call cross,$*) CFLAGS='$(PACK_CFLAGS)' LDFLAGS='-Wl,-z,relro,-z,now' $@

# PACKED=build/coalmine packs the program that is there, which saves a test the second build
PACKED ?= $(PACK)/$(ARCH)/coalmine
deb: $(PACKED) $(BUILD)/coalmine
	@STRIP=$(triplet_$(ARCH))-strip scripts/package/deb $(ARCH) $(VERSION) $< $(BUILD)/coalmine $(RELEASE)
dist: | $(BUILD)/.deps-package
	@scripts/package/dist $(VERSION) $(RELEASE)

# ---- one file for every Linux: make static, make tarball, make tarball ARCH=arm64 -----------------------------------
STATIC_ARCHES ?= $(filter amd64 arm64,$(ARCHES))
link_static = scripts/package/root $1 $(PACK)/root-$1 $(LIBRARIES) && CHECK_ALLOCATORS='$(CHECK_ALLOCATORS)' scripts/package/static $1 $(triplet_$1) $(PACK) $(<D) $@
.PHONY: static static-check tarball tarball-macos tarballs
.PRECIOUS: $(PACK)/%/coalmine-static
$(PACK)/%/coalmine-static: $(PACK)/%/coalmine FORCE
	+@$(call link_static,$*)
ifneq ($(FULL),$(BUILD))
$(FULL)/coalmine: FORCE $(if $(page_needed),$(PAGE)) ; +@$(MAKE_FULL) -s all
endif
$(BUILD)/coalmine-static: $(FULL)/coalmine FORCE | $(BUILD)/.deps-package
	+@$(call link_static,$(HOST_ARCH))
static: $(BUILD)/coalmine-static
tarball: $(PACKED)-static $(BUILD)/coalmine
	@STRIP=$(triplet_$(ARCH))-strip scripts/package/tarball linux_$(ARCH) $(VERSION) $^ $(RELEASE) $(PACK)/root-$(ARCH)
# The licences of glibc and libmicrohttpd ask for their sources.
tarballs:
	+@for arch in $(STATIC_ARCHES); do $(MAKE) --no-print-directory tarball ARCH=$$arch || exit 1; done
	@[ -z '$(STATIC_ARCHES)' ] || tar -c -C $(PACK) --sort=name --owner=0 --group=0 --numeric-owner --mode=go=rX \
	    --mtime=@$$(scripts/package/epoch) -f $(RELEASE)/coalmine_$(VERSION)_linux_sources.tar sources
static-check: tarball
	@scripts/deps.sh node
	@tests/package/static.sh $(RELEASE)/coalmine_$(VERSION)_linux_$(ARCH).tar.gz
tarball-macos: $(FULL)/coalmine
	@TAR=gtar scripts/package/tarball darwin_$$(uname -m) $(VERSION) $< $< $(RELEASE)

# ---- images: make image, make image-loadtester -------------------------------------------------------------------
# One file for all of ARCHES, written without a container engine.
# Where images and charts go. The images are named after it, and the packed charts name the images there.
REGISTRY ?= $(shell REPOSITORY='$(REPOSITORY)'; . scripts/package/owner.sh; echo "$$REGISTRY")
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
    libcjson1 libcurl4 libmicrohttpd12 libsqlite3-0 libssl3 libutf8proc-dev libyaml-0-2 libzstd1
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
.PHONY: charts manifests install-yaml sbom checksums release artifact-check push sign publish find-fixes
charts: | $(BUILD)/.deps-package
	@scripts/package/charts $(VERSION) $(REGISTRY) $(RELEASE)
manifests: | $(BUILD)/.deps-package
	@scripts/package/manifests $(VERSION) $(REGISTRY) $(RELEASE)
install-yaml:
	@scripts/package/install-yaml $(REGISTRY) $(RELEASE)
sbom: image image-loadtester
	@scripts/package/sbom coalmine $(VERSION) $(ARCHES:%=$(PACK)/image-%) >$(RELEASE)/coalmine-image-$(VERSION).spdx.json
	@scripts/package/sbom coalmine-loadtester $(VERSION) $(ARCHES:%=$(PACK)/image-loadtester-%) >$(RELEASE)/coalmine-loadtester-image-$(VERSION).spdx.json
checksums:
	@cd $(RELEASE) && rm -f SHA256SUMS && sha256sum -- * >.sums && mv .sums SHA256SUMS && cat SHA256SUMS
# TAG=v1.2.3 makes sure that the tag is that of the version
release:
	@[ -z '$(TAG)' ] || [ '$(TAG)' = 'v$(VERSION)' ] || { echo "the tag is $(TAG), the Makefile has version $(VERSION)" >&2; exit 1; }
	@. scripts/package/owner.sh; echo "a release of $$HOMEPAGE, with its images in $$REGISTRY"
	@scripts/package/notes $(VERSION) >/dev/null
	@rm -rf $(RELEASE)
	+@for step in dist packages tarballs image image-loadtester sbom charts manifests install-yaml checksums; do $(MAKE) --no-print-directory PUBLISHED=1 $$step || exit 1; done
# Runs the amd64 files that are in $(RELEASE), and builds nothing.
artifact-check:
	@CASE= tests/package/artifacts.sh $(VERSION) '$(RELEASE)'
push:
	@scripts/package/push $(VERSION) $(REGISTRY) $(RELEASE)
sign:
	@scripts/package/sign $(VERSION) $(REGISTRY) $(RELEASE) >$(BUILD)/signed.txt && cat $(BUILD)/signed.txt
publish:
	scripts/package/notes $(VERSION) >$(BUILD)/notes.md
	gh release create v$(VERSION) --title 'Coalmine $(VERSION)' --notes-file $(BUILD)/notes.md $(RELEASE)/*
# After the release was built again: fails if newer libraries have changed a published file.
find-fixes:
	gh release download v$(VERSION) --pattern SHA256SUMS --clobber --output $(BUILD)/released.txt
	@scripts/package/find-fixes $(BUILD)/released.txt $(RELEASE)/SHA256SUMS

# Packages, archive and image do their job where nothing else of Coalmine is: an hour, and root for the roots
.PHONY: package-check
package-check: all | $(BUILD)/.deps-package
	@BUILD=$(BUILD) JOBS=1 LIMIT=7200 tests/run tests/package/source.sh tests/package/image.sh tests/package/loadtester.sh tests/package/fresh.sh tests/package/workflow.sh

# The program compiles and links for macOS. Another system: PORTABLE=x86_64-linux-musl
PORTABLE ?= aarch64-macos
.PHONY: portable-check
portable-check: all
	+@BUILD=$(BUILD) tests/package/portable $(PORTABLE) || [ $$? -eq 77 ]
