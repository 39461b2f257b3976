// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/host/doctor"
	"ferrite/internal/text/hostrange"
	"ferrite/node/enroll"
)

const (
	areaNova   doctor.Area = "Nova"
	areaGlance doctor.Area = "Glance"
)

// novaAccess reports what would show Nova an empty list of nodes. Its account is not known here, but it usually shares a project with ours.
func (e *examination) novaAccess(services []*cloudService) {
	if n := e.metrics.Count("conductor_nova_dropped_total"); n > 0 {
		e.add(areaNova.Warn("told", fmt.Sprintf("%d power updates were dropped since the start", n), "none", "check the log for why Nova refused them"))
	}
	if n := e.metrics.Count("conductor_nova_backlog"); n > 0 {
		found := fmt.Sprintf("%d power updates wait for Nova", n)
		e.add(areaNova.Warn("backlog", found, "none", "check Nova and Keystone; the leader's log has the error"))
	}
	const check, wanted = "sees the nodes", "that Nova's account sees all nodes: it deletes the hypervisors of the others"
	k := e.cfg.Keystone
	const do = "set rbac_service_role_elevated_access, and give Nova's account the role service in the project rbac_service_project_name; or give it a system scope"
	signedIn := slices.DeleteFunc(slices.Clone(services), func(s *cloudService) bool { return s.token.Project == "" })
	switch blind := e.metrics.Count("conductor_api_blind_lists_total"); {
	case blind > 0:
		e.add(areaNova.Warn(check, fmt.Sprintf("%d times since the start, a project's service or admin account listed the nodes and saw none; the log names it", blind), wanted, do))
	case len(services) == 0 || e.cfg.AuthStrategy != "keystone":
	case !k.ElevateService:
		e.add(areaNova.Warn(check, "rbac_service_role_elevated_access is off, so an account in a project sees only that project's nodes", wanted, do))
	case len(signedIn) > 0 && !slices.ContainsFunc(signedIn, func(s *cloudService) bool { return s.token.Project == k.ServiceProject }):
		e.add(areaNova.Warn(check, fmt.Sprintf("rbac_service_project_name is %q, but Ferrite's own account is in project %q", k.ServiceProject, signedIn[0].token.Project),
			wanted, "set rbac_service_project_name to the project in section [ironic] of nova.conf"))
	default:
		e.add(areaNova.OK(check, "if its account has the role service in project %s", k.ServiceProject))
	}
}

// emptyServers names the nodes on which Nova's servers become ACTIVE although nothing is installed.
func (e *examination) emptyServers() {
	if e.fleet == nil { // the API is down or refuses us, which is a finding already
		return
	}
	const wanted, set = `deploy interface "direct"`, `"ferrite node set NODES deploy_interface=direct"`
	if names := e.fakeNodes(url.Values{"provision_state": {"active"}, "associated": {"true"}}); len(names) > 0 {
		e.add(areaNova.Fail("empty servers", clip(hostrange.Fold(names))+`: Nova's server is ACTIVE, but deploy interface "fake" or "noop" has written nothing to the disk`, wanted,
			"set maintenance, run "+set+", unset maintenance, and rebuild the server; an adopted machine needs no rebuild"))
	}
	if !e.valid || !e.cfg.Glance.Account.Enabled() {
		return
	}
	if names := e.fakeNodes(url.Values{"provision_state": {"available"}}); len(names) > 0 {
		e.add(areaNova.Warn("fake nodes", clip(hostrange.Fold(names))+`: with deploy interface "fake" or "noop", a server becomes ACTIVE with an empty disk`, wanted,
			"set deploy_kernel and deploy_ramdisk, and run "+set))
	}
}

// fakeNodes returns the names of the listed nodes whose deploy interface writes nothing, with either no instance or one of Nova's.
func (e *examination) fakeNodes(q url.Values) (names []string) {
	q.Set("fields", "uuid,name,deploy_interface,instance_uuid")
	for {
		var page struct {
			Nodes []map[string]any
			Next  string
		}
		if _, err := e.api.json(e.ctx, "/v1/nodes?"+q.Encode(), &page); err != nil {
			e.add(areaNova.Warn("empty servers", "the nodes could not be listed: "+err.Error(), "a list of nodes", "run doctor again as a system reader"))
			return names
		}
		withInfo := strings.HasSuffix(q.Get("fields"), ",instance_info")
		if !withInfo && slices.ContainsFunc(page.Nodes, func(n map[string]any) bool { return leavesDisks(n) && n["instance_uuid"] != nil }) {
			q.Set("fields", q.Get("fields")+",instance_info") // it is large, and most fleets have no such node
			q.Set("limit", "200")
			continue
		}
		for _, n := range page.Nodes {
			if leavesDisks(n) && (n["instance_uuid"] == nil || enroll.DeployedByNova(n)) {
				names = append(names, fmt.Sprint(cmp.Or(n["name"], n["uuid"])))
			}
		}
		if page.Next == "" || len(page.Nodes) == 0 {
			return names
		}
		q.Set("marker", fmt.Sprint(page.Nodes[len(page.Nodes)-1]["uuid"]))
	}
}

func leavesDisks(n map[string]any) bool {
	return cmdutil.LeavesDisks(fmt.Sprint(n["deploy_interface"]))
}
