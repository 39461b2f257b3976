# The Debian package: "make deb". Paths are relative to the root of the sources.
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
  Ferrite drives the power of machines over IPMI, keeps its record of them
  true, and tells the world about every change through NATS.
license: Apache-2.0
depends: [libc6 (>= 2.34)]
recommends: [apache2-utils, ca-certificates]
contents:
  - {src: bin/ferrite, dst: /usr/bin/ferrite, file_info: {mode: 0755}}
  - {src: packaging/ferrite.service, dst: /usr/lib/systemd/system/ferrite.service, file_info: {mode: 0644}}
  - {src: packaging/60-ferrite.conf, dst: /usr/lib/sysctl.d/60-ferrite.conf, file_info: {mode: 0644}}
  - {dst: /etc/ferrite, type: dir, file_info: {mode: 0750}}
  - {src: packaging/ferrite.yaml, dst: /etc/ferrite/ferrite.yaml, type: config|noreplace, file_info: {mode: 0640}}
  - {dst: /var/lib/ferrite, type: dir, file_info: {mode: 0700}}
  - {src: bin/completion/ferrite.bash, dst: /usr/share/bash-completion/completions/ferrite, file_info: {mode: 0644}}
  - {src: bin/completion/_ferrite, dst: /usr/share/zsh/vendor-completions/_ferrite, file_info: {mode: 0644}}
  - {src: bin/completion/ferrite.fish, dst: /usr/share/fish/vendor_completions.d/ferrite.fish, file_info: {mode: 0644}}
  - {src: docs/README.md, dst: /usr/share/doc/ferrite/README.md, file_info: {mode: 0644}}
  - {src: docs/OPERATIONS.md, dst: /usr/share/doc/ferrite/OPERATIONS.md, file_info: {mode: 0644}}
  - {src: docs/CLUSTER.md, dst: /usr/share/doc/ferrite/CLUSTER.md, file_info: {mode: 0644}}
  - {src: docs/BACKUP.md, dst: /usr/share/doc/ferrite/BACKUP.md, file_info: {mode: 0644}}
  - {src: docs/AUTH.md, dst: /usr/share/doc/ferrite/AUTH.md, file_info: {mode: 0644}}
  - {src: docs/policy.md, dst: /usr/share/doc/ferrite/policy.md, file_info: {mode: 0644}}
  - {src: docs/BMCS.md, dst: /usr/share/doc/ferrite/BMCS.md, file_info: {mode: 0644}}
  - {src: docs/REDFISH.md, dst: /usr/share/doc/ferrite/REDFISH.md, file_info: {mode: 0644}}
  - {src: docs/DEPLOY.md, dst: /usr/share/doc/ferrite/DEPLOY.md, file_info: {mode: 0644}}
  - {src: docs/INSPECTION.md, dst: /usr/share/doc/ferrite/INSPECTION.md, file_info: {mode: 0644}}
  - {src: docs/STEPS.md, dst: /usr/share/doc/ferrite/STEPS.md, file_info: {mode: 0644}}
  - {src: docs/IMAGES.md, dst: /usr/share/doc/ferrite/IMAGES.md, file_info: {mode: 0644}}
  - {src: docs/BOOT.md, dst: /usr/share/doc/ferrite/BOOT.md, file_info: {mode: 0644}}
  - {src: docs/AGENTS.md, dst: /usr/share/doc/ferrite/AGENTS.md, file_info: {mode: 0644}}
  - {src: docs/WATCH.md, dst: /usr/share/doc/ferrite/WATCH.md, file_info: {mode: 0644}}
  - {src: docs/BULK.md, dst: /usr/share/doc/ferrite/BULK.md, file_info: {mode: 0644}}
  - {src: docs/ENROLL.md, dst: /usr/share/doc/ferrite/ENROLL.md, file_info: {mode: 0644}}
  - {src: docs/TIMELINE.md, dst: /usr/share/doc/ferrite/TIMELINE.md, file_info: {mode: 0644}}
  - {src: docs/API.md, dst: /usr/share/doc/ferrite/API.md, file_info: {mode: 0644}}
  - {src: docs/FAKE-HARDWARE.md, dst: /usr/share/doc/ferrite/FAKE-HARDWARE.md, file_info: {mode: 0644}}
  - {src: docs/SENSORS.md, dst: /usr/share/doc/ferrite/SENSORS.md, file_info: {mode: 0644}}
  - {src: docs/NOTIFICATIONS.md, dst: /usr/share/doc/ferrite/NOTIFICATIONS.md, file_info: {mode: 0644}}
  - {src: docs/SCALING.md, dst: /usr/share/doc/ferrite/SCALING.md, file_info: {mode: 0644}}
  - {src: docs/PERFORMANCE.md, dst: /usr/share/doc/ferrite/PERFORMANCE.md, file_info: {mode: 0644}}
  - {src: docs/config.md, dst: /usr/share/doc/ferrite/config.md, file_info: {mode: 0644}}
  - {src: docs/fields.md, dst: /usr/share/doc/ferrite/fields.md, file_info: {mode: 0644}}
  - {src: docs/endpoints.md, dst: /usr/share/doc/ferrite/endpoints.md, file_info: {mode: 0644}}
  - {src: docs/fsm.md, dst: /usr/share/doc/ferrite/fsm.md, file_info: {mode: 0644}}
  - {src: bmc/ipmi/quirks.txt, dst: /usr/share/doc/ferrite/quirks.txt, file_info: {mode: 0644}}
  - {src: CHANGELOG.md, dst: /usr/share/doc/ferrite/CHANGELOG.md, file_info: {mode: 0644}}
  - {src: LICENSE, dst: /usr/share/doc/ferrite/copyright, file_info: {mode: 0644}}
  - {src: packaging/prometheus/alerts.yaml, dst: /usr/share/ferrite/prometheus/alerts.yaml, file_info: {mode: 0644}}
  - {src: packaging/grafana/ferrite.json, dst: /usr/share/ferrite/grafana/ferrite.json, file_info: {mode: 0644}}
scripts:
  postinstall: packaging/deb/postinst
  preremove: packaging/deb/prerm
  postremove: packaging/deb/postrm
