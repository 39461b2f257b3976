// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

// describe returns the body of a token.
func (c *Cloud) describe(t *token, r *request) object {
	const stamp = "2006-01-02T15:04:05.000000"
	domain := object{"id": "default", "name": "Default"}
	body := object{
		"methods": []string{"password"}, "audit_ids": []string{"simulated"},
		"user":      object{"id": t.user.Name, "name": t.user.Name, "domain": domain, "password_expires_at": nil},
		"issued_at": t.issued.Format(stamp) + "Z", "expires_at": t.expires.Format(stamp) + "Z",
	}
	if cr := t.credential; cr != nil {
		shown := object{"id": cr.ID, "name": cr.Name, "restricted": true}
		if cr.Rules != nil {
			shown["access_rules"] = cr.Rules
		}
		body["methods"], body["application_credential"] = []string{"application_credential"}, shown
		if t.expires.Equal(cr.Expires) {
			body["expires_at"] = t.expires.Format(stamp)
		}
	}
	if t.unscoped {
		return object{"token": body}
	}
	if t.user.Project == "" {
		body["system"] = object{"all": true}
	} else {
		body["project"], body["is_domain"] = object{"id": t.user.Project, "name": t.user.Project, "domain": domain}, false
	}
	roles := []object{}
	for _, role := range t.user.Roles {
		roles = append(roles, object{"id": role, "name": role})
	}
	body["roles"] = roles
	if !r.Query.Has("nocatalog") {
		body["catalog"] = c.catalog(t.user.Project)
	}
	return object{"token": body}
}

// catalog lists the services as a token of a project sees them.
func (c *Cloud) catalog(project string) []object {
	var entries []object
	for _, s := range c.services {
		url := c.url + "/" + s.kind
		if s.scoped {
			url += "/" + s.version + "/" + project
		}
		endpoints := []object{}
		for _, face := range []string{"internal", "public"} {
			if !s.scoped || project != "" {
				endpoints = append(endpoints, object{"id": s.name + "-" + face, "interface": face, "region": Region, "region_id": Region, "url": url})
			}
		}
		for _, kind := range append([]string{s.kind}, s.aliases...) {
			entries = append(entries, object{"id": kind, "type": kind, "name": s.name, "endpoints": endpoints})
		}
	}
	return append(entries, c.keystone.listed...)
}

// ListBareMetal sets the catalog's internal and public URL of the bare metal service.
func (c *Cloud) ListBareMetal(internal, public string) {
	entry := object{"id": "baremetal", "type": "baremetal", "name": "ironic", "endpoints": []object{
		{"id": "ironic-public", "interface": "public", "region": Region, "region_id": Region, "url": public},
		{"id": "ironic-internal", "interface": "internal", "region": Region, "region_id": Region, "url": internal},
	}}
	c.locked(func() { c.keystone.listed = []object{entry} })
}
