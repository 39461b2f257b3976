// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"strings"

	"ferrite/internal/host/doctor"
	"ferrite/internal/openstack"
)

// withoutRole says, by section and role, what the default policies keep from an account that has only the other role.
var withoutRole = map[string]map[string]string{
	"glance": {
		openstack.RoleAdmin: "the private images of other projects cannot be deployed",
	},
	"neutron": {
		openstack.RoleAdmin:   "Neutron hides physical networks, so the wrong card may be chosen",
		openstack.RoleService: "today's Neutron refuses to bind and unbind ports, although older releases such as Zed allow it",
	},
	"cinder": {
		openstack.RoleAdmin:   "the volumes of other projects cannot be attached",
		openstack.RoleService: "Cinder may refuse to detach volumes",
	},
	"nova": {
		openstack.RoleAdmin:   "Nova finds no server of another project, and drops its power updates",
		openstack.RoleService: "Nova has announced that it will accept power updates only from the role service",
	},
}

// roles judges the account by the services' default policies. One of the two roles may be enough for an older release or a site's own
// policy, neither of which a service reports, so that is only a warning.
func (s *cloudService) roles(area doctor.Area, fail func(check, found, wanted, do string) doctor.Finding) doctor.Finding {
	t, section := s.token, s.kind.Section
	found, wanted := t.RoleList(), strings.Join(s.kind.Roles, " and ")+" in a project"
	switch lacks := t.Lacks(s.kind); {
	case !t.Has(openstack.RoleAdmin) && !t.Has(openstack.RoleService):
		return fail("roles", found+": the account cannot act for other projects", wanted, grant(t, lacks...))
	case t.System:
		return area.Warn("roles", found+" in the system scope: today's "+s.kind.Name+" expects a token of a project", wanted,
			fmt.Sprintf("set %[1]s.project_name instead of %[1]s.system_scope, and give the user those roles there", section))
	case len(lacks) > 0:
		return area.Warn("roles", found+": "+withoutRole[section][lacks[0]], wanted, grant(t, lacks...))
	}
	return area.OK("roles", "%s", found)
}

// grant returns the commands that give roles to the user of a token.
func grant(t openstack.Token, roles ...string) string {
	scope := "--project " + t.ProjectID
	if t.System {
		scope = "--system all"
	}
	var commands []string
	for _, role := range roles {
		commands = append(commands, fmt.Sprintf("openstack role add --user %s %s %s", t.UserID, scope, role))
	}
	return strings.Join(commands, "; ")
}
