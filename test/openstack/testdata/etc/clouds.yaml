# For the command "openstack", by OS_CLIENT_CONFIG_FILE.
clouds:
  admin:
    auth: {auth_url: "http://127.0.0.1:22000/v3", username: admin, password: secret, project_name: admin, default_domain_id: default}
  demo:
    auth: {auth_url: "http://127.0.0.1:22000/v3", username: demo, password: secret, project_name: demo, default_domain_id: default}
