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
  # Without a slash at the end of dst, nfpm keeps the folders.
  - {src: bin/docs, dst: /usr/share/doc/ferrite, file_info: {mode: 0644}}
  - {src: LICENSE, dst: /usr/share/doc/ferrite/copyright, file_info: {mode: 0644}}
  - {src: packaging/prometheus/alerts.yaml, dst: /usr/share/ferrite/prometheus/alerts.yaml, file_info: {mode: 0644}}
  - {src: packaging/grafana/ferrite.json, dst: /usr/share/ferrite/grafana/ferrite.json, file_info: {mode: 0644}}
  - {src: packaging/prometheus/prometheus.yml, dst: /usr/share/ferrite/prometheus/prometheus.yml, file_info: {mode: 0644}}
  - {src: packaging/drivers/fence, dst: /usr/share/ferrite/drivers/fence, file_info: {mode: 0755}}
  - {src: packaging/haproxy.cfg, dst: /usr/share/ferrite/haproxy.cfg, file_info: {mode: 0644}}
  - {src: packaging/grafana/dashboards.yaml, dst: /usr/share/ferrite/grafana/dashboards.yaml, file_info: {mode: 0644}}
  - {src: httpapi/web/third_party/**/LICENSE*, dst: /usr/share/doc/ferrite/licenses, file_info: {mode: 0644}}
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
