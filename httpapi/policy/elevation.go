// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

// Home is what the token of an elevated service account has in its own project.
type Home struct {
	Role    Role
	Project string
}

// Elevate returns a project's service account as a system member that keeps its rights in the project.
func (p Principal) Elevate() Principal {
	return Principal{Role: Member, System: true, Home: Home{Role: p.Role, Project: p.Project}}
}

// elevated reports whether p comes from Elevate.
func (p Principal) elevated() bool { return p.Home.Project != "" }

// ActingFor returns an elevated p without its elevation, if only its project gives it the right to an action. Otherwise it returns p.
func (p Principal) ActingFor(r *Rule) Principal {
	asMember := p
	asMember.Home = Home{}
	if p.elevated() && !r.AllowsSome(asMember) {
		return p.atHome()
	}
	return p
}

func (p Principal) atHome() Principal {
	return Principal{Role: p.Home.Role, Service: true, Project: p.Home.Project, policy: p.policy, token: p.token}
}
