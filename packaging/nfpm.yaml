# The packages of "make deb" and "make rpm". Paths are relative to the root of the sources.
name: ferrite
arch: ${ARCH}
platform: linux
version: ${VERSION}
version_schema: none
section: admin
priority: optional
maintainer: The Ferrite Authors <ferrite@example.invalid>
description: |
  bare-metal conductor that speaks OpenStack Ironic's API
  Ferrite switches, inspects and installs machines through IPMI and Redfish,
  and publishes every change to NATS.
license: Apache-2.0
contents:
  - {src: bin/ferrite, dst: /usr/bin/ferrite, file_info: {mode: 0755}}
  - {src: packaging/ferrite.service, dst: /usr/lib/systemd/system/ferrite.service, file_info: {mode: 0644}}
  - {src: packaging/60-ferrite.conf, dst: /usr/lib/sysctl.d/60-ferrite.conf, file_info: {mode: 0644}}
  - {dst: /etc/ferrite, type: dir, packager: deb, file_info: {mode: 0750}}
  - {src: packaging/ferrite.yaml, dst: /etc/ferrite/ferrite.yaml, type: config|noreplace, packager: deb, file_info: {mode: 0640}}
  - {dst: /var/lib/ferrite, type: dir, packager: deb, file_info: {mode: 0700}}
  # rpm resets owners at each upgrade, so they are in the package; deb/postinst sets them once.
  - {dst: /etc/ferrite, type: dir, packager: rpm, file_info: {mode: 0750, group: ferrite}}
  - {src: packaging/ferrite.yaml, dst: /etc/ferrite/ferrite.yaml, type: config|noreplace, packager: rpm, file_info: {mode: 0640, group: ferrite}}
  - {dst: /var/lib/ferrite, type: dir, packager: rpm, file_info: {mode: 0700, owner: ferrite, group: ferrite}}
  - {src: packaging/ferrite-backup.*, dst: /usr/lib/systemd/system/, file_info: {mode: 0644}}
  - {src: bin/man/*, dst: /usr/share/man/man1/, file_info: {mode: 0644}}
  - {src: bin/completion/_ferrite, dst: /usr/share/zsh/site-functions/_ferrite, packager: rpm, file_info: {mode: 0644}}
  - {src: bin/completion/ferrite.bash, dst: /usr/share/bash-completion/completions/ferrite, file_info: {mode: 0644}}
  - {src: bin/completion/_ferrite, dst: /usr/share/zsh/vendor-completions/_ferrite, packager: deb, file_info: {mode: 0644}}
  - {src: bin/completion/ferrite.fish, dst: /usr/share/fish/vendor_completions.d/ferrite.fish, file_info: {mode: 0644}}
  - {src: bin/docs/README.md, dst: /usr/share/doc/ferrite/README.md, file_info: {mode: 0644}}
  - {src: bin/docs/DEMO.md, dst: /usr/share/doc/ferrite/DEMO.md, file_info: {mode: 0644}}
  - {src: bin/docs/FIRST-LOGIN.md, dst: /usr/share/doc/ferrite/FIRST-LOGIN.md, file_info: {mode: 0644}}
  - {src: bin/docs/FIRST-RACK.md, dst: /usr/share/doc/ferrite/FIRST-RACK.md, file_info: {mode: 0644}}
  - {src: bin/docs/INSTALL.md, dst: /usr/share/doc/ferrite/INSTALL.md, file_info: {mode: 0644}}
  - {src: bin/docs/MIGRATING.md, dst: /usr/share/doc/ferrite/MIGRATING.md, file_info: {mode: 0644}}
  - {src: bin/docs/ARCHITECTURE.md, dst: /usr/share/doc/ferrite/ARCHITECTURE.md, file_info: {mode: 0644}}
  - {src: bin/docs/SAFETY.md, dst: /usr/share/doc/ferrite/SAFETY.md, file_info: {mode: 0644}}
  - {src: bin/docs/KEYS.md, dst: /usr/share/doc/ferrite/KEYS.md, file_info: {mode: 0644}}
  - {src: bin/docs/OPENSTACK.md, dst: /usr/share/doc/ferrite/OPENSTACK.md, file_info: {mode: 0644}}
  - {src: bin/docs/METAL3.md, dst: /usr/share/doc/ferrite/METAL3.md, file_info: {mode: 0644}}
  - {src: bin/docs/LIMITS.md, dst: /usr/share/doc/ferrite/LIMITS.md, file_info: {mode: 0644}}
  - {src: bin/docs/MONITORING.md, dst: /usr/share/doc/ferrite/MONITORING.md, file_info: {mode: 0644}}
  - {src: bin/docs/GLOSSARY.md, dst: /usr/share/doc/ferrite/GLOSSARY.md, file_info: {mode: 0644}}
  - {src: bin/docs/OPERATIONS.md, dst: /usr/share/doc/ferrite/OPERATIONS.md, file_info: {mode: 0644}}
  - {src: bin/docs/CLUSTER.md, dst: /usr/share/doc/ferrite/CLUSTER.md, file_info: {mode: 0644}}
  - {src: bin/docs/FORMING.md, dst: /usr/share/doc/ferrite/FORMING.md, file_info: {mode: 0644}}
  - {src: bin/docs/BACKUP.md, dst: /usr/share/doc/ferrite/BACKUP.md, file_info: {mode: 0644}}
  - {src: bin/docs/AUTH.md, dst: /usr/share/doc/ferrite/AUTH.md, file_info: {mode: 0644}}
  - {src: bin/docs/SIGN-IN.md, dst: /usr/share/doc/ferrite/SIGN-IN.md, file_info: {mode: 0644}}
  - {src: bin/docs/TOKENS.md, dst: /usr/share/doc/ferrite/TOKENS.md, file_info: {mode: 0644}}
  - {src: bin/docs/policy.md, dst: /usr/share/doc/ferrite/policy.md, file_info: {mode: 0644}}
  - {src: bin/docs/BASELINES.md, dst: /usr/share/doc/ferrite/BASELINES.md, file_info: {mode: 0644}}
  - {src: bin/docs/BMCS.md, dst: /usr/share/doc/ferrite/BMCS.md, file_info: {mode: 0644}}
  - {src: bin/docs/FIRST-SERVER.md, dst: /usr/share/doc/ferrite/FIRST-SERVER.md, file_info: {mode: 0644}}
  - {src: bin/docs/MODELS.md, dst: /usr/share/doc/ferrite/MODELS.md, file_info: {mode: 0644}}
  - {src: bin/docs/REDFISH.md, dst: /usr/share/doc/ferrite/REDFISH.md, file_info: {mode: 0644}}
  - {src: bin/docs/REFUSALS.md, dst: /usr/share/doc/ferrite/REFUSALS.md, file_info: {mode: 0644}}
  - {src: bin/docs/REPAIRS.md, dst: /usr/share/doc/ferrite/REPAIRS.md, file_info: {mode: 0644}}
  - {src: bin/docs/DEPLOY.md, dst: /usr/share/doc/ferrite/DEPLOY.md, file_info: {mode: 0644}}
  - {src: bin/docs/INSPECTION.md, dst: /usr/share/doc/ferrite/INSPECTION.md, file_info: {mode: 0644}}
  - {src: bin/docs/INSTALLERS.md, dst: /usr/share/doc/ferrite/INSTALLERS.md, file_info: {mode: 0644}}
  - {src: bin/docs/STEPS.md, dst: /usr/share/doc/ferrite/STEPS.md, file_info: {mode: 0644}}
  - {src: bin/docs/IMAGES.md, dst: /usr/share/doc/ferrite/IMAGES.md, file_info: {mode: 0644}}
  - {src: bin/docs/BOOT.md, dst: /usr/share/doc/ferrite/BOOT.md, file_info: {mode: 0644}}
  - {src: bin/docs/SIMULATOR.md, dst: /usr/share/doc/ferrite/SIMULATOR.md, file_info: {mode: 0644}}
  - {src: bin/docs/WATCH.md, dst: /usr/share/doc/ferrite/WATCH.md, file_info: {mode: 0644}}
  - {src: bin/docs/BULK.md, dst: /usr/share/doc/ferrite/BULK.md, file_info: {mode: 0644}}
  - {src: bin/docs/TEARDOWNS.md, dst: /usr/share/doc/ferrite/TEARDOWNS.md, file_info: {mode: 0644}}
  - {src: bin/docs/HARDWARE.md, dst: /usr/share/doc/ferrite/HARDWARE.md, file_info: {mode: 0644}}
  - {src: bin/docs/DASHBOARD.md, dst: /usr/share/doc/ferrite/DASHBOARD.md, file_info: {mode: 0644}}
  - {src: bin/docs/DISKS.md, dst: /usr/share/doc/ferrite/DISKS.md, file_info: {mode: 0644}}
  - {src: bin/docs/POWER-CUT.md, dst: /usr/share/doc/ferrite/POWER-CUT.md, file_info: {mode: 0644}}
  - {src: bin/docs/ENROLL.md, dst: /usr/share/doc/ferrite/ENROLL.md, file_info: {mode: 0644}}
  - {src: bin/docs/TIMELINE.md, dst: /usr/share/doc/ferrite/TIMELINE.md, file_info: {mode: 0644}}
  - {src: bin/docs/API.md, dst: /usr/share/doc/ferrite/API.md, file_info: {mode: 0644}}
  - {src: bin/docs/PROBLEMS.md, dst: /usr/share/doc/ferrite/PROBLEMS.md, file_info: {mode: 0644}}
  - {src: bin/docs/SENSORS.md, dst: /usr/share/doc/ferrite/SENSORS.md, file_info: {mode: 0644}}
  - {src: bin/docs/CONSOLES.md, dst: /usr/share/doc/ferrite/CONSOLES.md, file_info: {mode: 0644}}
  - {src: bin/docs/NOTIFICATIONS.md, dst: /usr/share/doc/ferrite/NOTIFICATIONS.md, file_info: {mode: 0644}}
  - {src: bin/docs/PERFORMANCE.md, dst: /usr/share/doc/ferrite/PERFORMANCE.md, file_info: {mode: 0644}}
  - {src: bin/docs/config.md, dst: /usr/share/doc/ferrite/config.md, file_info: {mode: 0644}}
  - {src: bin/docs/fields.md, dst: /usr/share/doc/ferrite/fields.md, file_info: {mode: 0644}}
  - {src: bin/docs/endpoints.md, dst: /usr/share/doc/ferrite/endpoints.md, file_info: {mode: 0644}}
  - {src: bin/docs/fsm.md, dst: /usr/share/doc/ferrite/fsm.md, file_info: {mode: 0644}}
  - {src: bin/docs/quirks.txt, dst: /usr/share/doc/ferrite/quirks.txt, file_info: {mode: 0644}}
  - {src: bin/docs/CHANGELOG.md, dst: /usr/share/doc/ferrite/CHANGELOG.md, file_info: {mode: 0644}}
  - {src: LICENSE, dst: /usr/share/doc/ferrite/copyright, file_info: {mode: 0644}}
  - {src: packaging/prometheus/alerts.yaml, dst: /usr/share/ferrite/prometheus/alerts.yaml, file_info: {mode: 0644}}
  - {src: packaging/grafana/ferrite.json, dst: /usr/share/ferrite/grafana/ferrite.json, file_info: {mode: 0644}}
  - {src: packaging/prometheus/prometheus.yml, dst: /usr/share/ferrite/prometheus/prometheus.yml, file_info: {mode: 0644}}
  - {src: packaging/haproxy.cfg, dst: /usr/share/ferrite/haproxy.cfg, file_info: {mode: 0644}}
  - {src: packaging/grafana/dashboards.yaml, dst: /usr/share/ferrite/grafana/dashboards.yaml, file_info: {mode: 0644}}
  - {src: web/third_party/**/LICENSE*, dst: /usr/share/doc/ferrite/licenses, file_info: {mode: 0644}}
  - {src: bin/docs/*.png, dst: /usr/share/doc/ferrite/, file_info: {mode: 0644}}
  - {src: bin/docs/adr/*, dst: /usr/share/doc/ferrite/adr/, file_info: {mode: 0644}}
  - {src: bin/docs/ironic/*, dst: /usr/share/doc/ferrite/ironic/, file_info: {mode: 0644}}
  - {src: bin/docs/results/*, dst: /usr/share/doc/ferrite/results/, file_info: {mode: 0644}}
  - {src: NOTICE, dst: /usr/share/doc/ferrite/NOTICE, file_info: {mode: 0644}}
rpm:
  buildhost: reproducible
overrides:
  deb:
    recommends: [apache2-utils, ca-certificates, procps] # procps has the kill of ExecReload
    scripts: {postinstall: packaging/deb/postinst, preremove: packaging/deb/prerm, postremove: packaging/deb/postrm}
  rpm:
    depends: [/usr/sbin/useradd]
    recommends: [httpd-tools, ca-certificates]
    scripts: {preinstall: packaging/rpm/pre, postinstall: packaging/rpm/post, preremove: packaging/rpm/preun}
