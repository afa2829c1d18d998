# Against a real control plane (tests/cluster/README.md). Says that it was skipped where none can be had.
CLUSTER_BINS = $(patsubst tests/%.c,$(BUILD)/%,$(filter-out tests/cluster/calls.c,$(wildcard tests/cluster/*.c)))
$(BUILD)/cluster/%: $(BUILD)/obj/tests/cluster/%.o $(LIBS)
	@mkdir -p $(@D)
	$(LINK) $< $(LIBS) $(LDLIBS_ALL)

# The long ones come first. many.sh keeps the API server busy, and kustomize.sh tries the ClusterRole that helm.sh installs and removes.
LONG_DRIVES := $(patsubst %,tests/cluster/drives/%.sh,kills leaders release providers targets daemonset)
LONELY_DRIVES := $(patsubst %,tests/cluster/drives/%.sh,kustomize many)
# installs two charts for the whole cluster, as users do
LAST_DRIVE := tests/cluster/drives/migrate.sh
# backup.sh, gitops.sh and the drives that send requests to pods are played on a network of their own
CLUSTER_DRIVES = $(LONG_DRIVES) $(filter-out $(LONG_DRIVES) $(LONELY_DRIVES) $(LAST_DRIVE) %/traffic.sh %/shares.sh %/leave-nginx.sh %/route-filters.sh %/idle-ingress.sh %/testers.sh %/dashboard.sh %/signatures.sh %/from-argo.sh %/gitops.sh %/backup.sh,$(sort $(wildcard tests/cluster/drives/*.sh))) \
	$(foreach drive,$(LONELY_DRIVES) $(LAST_DRIVE),-- $(drive))

.PHONY: cluster-programs cluster-check cluster-measure release-check
cluster-programs: $(BUILD)/calls $(BUILD)/coalmine $(CLUSTER_BINS)
cluster-check: cluster-programs
	@BUILD=$(BUILD) tests/cluster/check $(CLUSTER_DRIVES)
# All the long plays, before a release and after a change of the operator or a chart
release-check: cluster-programs
	+@scripts/release-check $(STEPS)
# What the operator costs on a real control plane, beside recorded figures of Flagger 1.44
cluster-measure:
	+@$(MAKE_FULL) -s $(addprefix $(FULL)/,cluster/bare cluster/world coalmine)
	@BUILD=$(FULL) tests/cluster/measure || [ $$? -eq 77 ]

# The image and the charts on a real kubelet, under load (tests/node/README.md): PLAYS="crash abrupt" FLAGGER=1
# The same through Istio and Contour (tests/mesh/README.md): ISTIOD=PATH CONTOUR=PATH ENVOY=PATH
.PHONY: node-check mesh-check
node-check mesh-check: %-check:
	+@BUILD=$(BUILD) tests/$*/check $(PLAYS) || [ $$? -eq 77 ]

# The forecasts of sweep beside the real operator and a real Prometheus (docs/design/calibration.md). It needs an idle hour.
.PHONY: calibration
calibration: $(BUILD)/coalmine | $(BUILD)/.deps-prometheus
	@BUILD=$(BUILD) tests/calibration/run.py

# Versions that hang, and clients that cancel, behind a real Traefik. It needs wrk and three minutes.
.PHONY: unanswered-check
unanswered-check: $(BUILD)/coalmine | $(BUILD)/.deps-prometheus
	@BUILD=$(BUILD) tests/calibration/unanswered.py || [ $$? -eq 77 ]
