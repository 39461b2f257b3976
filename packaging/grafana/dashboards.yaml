# Copy this file to /etc/grafana/provisioning/dashboards/ferrite.yaml.
apiVersion: 1
providers:
  - name: ferrite
    type: file
    options: {path: /usr/share/ferrite/grafana}
