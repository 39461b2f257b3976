// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"ferrite/deploy/neutron"
	"ferrite/internal/host/doctor"
	"ferrite/internal/openstack"
)

// cloudService is an OpenStack service whose section is set.
type cloudService struct {
	kind    openstack.Kind
	account openstack.Account
	list    string // a collection that every account may read

	token    openstack.Token // zero if the sign-in has failed, or none is needed
	findings []doctor.Finding
}

// cloud checks the OpenStack services. They are asked at the same time, because each may take its whole timeout.
func (e *examination) cloud() {
	var services []*cloudService
	if e.valid {
		var a struct {
			Glance  openstack.Account `section:"glance"`
			Neutron openstack.Account `section:"neutron"`
			Cinder  openstack.Account `section:"cinder"`
			Nova    openstack.Account `section:"nova"`
		}
		e.settings.Fill(&a)
		services = slices.DeleteFunc([]*cloudService{
			{kind: openstack.Image, account: a.Glance, list: "images"},
			{kind: openstack.Network, account: a.Neutron, list: "networks"},
			{kind: openstack.Volume, account: a.Cinder, list: "volumes"},
			{kind: openstack.Compute, account: a.Nova, list: "flavors"},
		}, func(s *cloudService) bool {
			return !s.account.Enabled() || s.kind.Section == "nova" && !e.cfg.NovaPower
		})
	}
	var all sync.WaitGroup
	refusals := new(openstack.Refusals)
	for _, s := range services {
		s.account.Refusals = refusals
		all.Go(func() { e.service(s) })
	}
	all.Wait()
	for _, s := range services {
		e.add(s.findings...)
	}
	if e.valid && e.cfg.Glance.Account.Enabled() && e.cfg.Boot.Listen == "" {
		e.add(areaGlance.Fail("images", "boot_listen is empty, and agents cannot fetch images from Glance themselves", "a conductor that serves the images",
			"set boot_listen, and boot_url to its address as the machines reach it"))
	}
	e.novaAccess(services)
	e.emptyServers()
}

// service checks the sign-in, the endpoint and the roles of one service. It only reads, and tries each call once.
func (e *examination) service(s *cloudService) {
	area, section := doctor.Area(s.kind.Name), s.kind.Section
	fail := area.Fail
	if section == "nova" { // no flow depends on it
		fail = area.Warn
	}
	add := func(f ...doctor.Finding) { s.findings = append(s.findings, f...) }
	ctx, cancel := context.WithTimeout(e.ctx, 3*doctorTimeout)
	defer cancel()
	s.account.Timeout = min(s.account.Timeout, doctorTimeout)
	client, err := openstack.New(s.kind, s.account)
	if err != nil {
		add(fail("sign-in", err.Error(), "a complete account", fmt.Sprintf("complete section [%s], or remove it", section)))
		return
	}
	defer client.Close()
	if s.token, err = client.Session(ctx); err != nil {
		add(fail("sign-in", err.Error(), "a token, and "+s.kind.Name+" in its catalog", signInAdvice(section, err)))
		return
	}
	if s.account.Auth != openstack.None {
		add(area.OK("sign-in", "user %s, %s", s.token.User, scopeOf(s.token)), s.roles(area, fail))
	}
	endpoint, _ := client.Endpoint(ctx) // of the same session
	var answer map[string]any
	err = client.Do(ctx, openstack.Call{Method: http.MethodGet, Path: s.list, Query: url.Values{"limit": {"1"}}, Once: true}, &answer)
	if _, ok := answer[s.list]; err == nil && !ok {
		err = fmt.Errorf("the answer has no list of %s", s.list)
	}
	if err != nil {
		add(fail("reachable", endpoint+": "+err.Error(), s.kind.Name+" there", endpointAdvice(s.kind, err)))
		return
	}
	add(area.OK("reachable", "%s answers", endpoint))
	if section == "neutron" {
		add(e.networks(ctx, s.token)...)
	}
}

func scopeOf(t openstack.Token) string {
	if t.System {
		return "system scope"
	}
	return "project " + t.Project
}

func signInAdvice(section string, err error) string {
	switch status := openstack.Status(err); {
	case status == http.StatusUnauthorized:
		return fmt.Sprintf(`correct the user, password, project and domains in [%s], and give the user a role there: "openstack role add --user USER --project PROJECT admin"`, section)
	case status == 0 && !openstack.Temporary(err):
		return fmt.Sprintf(`compare "openstack catalog list" with %[1]s.auth_url, %[1]s.region_name and %[1]s.valid_interfaces; %[1]s.cafile names a private authority`, section)
	default:
		return fmt.Sprintf("correct %s.auth_url, or check Keystone and the network to it", section)
	}
}

func endpointAdvice(k openstack.Kind, err error) string {
	if status := openstack.Status(err); status == http.StatusUnauthorized || status == http.StatusForbidden {
		return fmt.Sprintf("give [%s] an account with the role %s in a project, and an application credential no access rules", k.Section, strings.Join(k.Roles, " and the role "))
	}
	return fmt.Sprintf(`check the service and the network to it, and correct its endpoint ("openstack endpoint list"), %[1]s.endpoint_override or %[1]s.cafile`, k.Section)
}

// networks reports what Neutron says about the networks of the settings, and whether its DHCP options can name a boot server.
func (e *examination) networks(ctx context.Context, t openstack.Token) (all []doctor.Finding) {
	const area doctor.Area = "Neutron"
	cfg := e.cfg.Neutron
	cfg.Memory = reportedOrigins{e.metrics}
	for _, f := range neutron.Check(ctx, cfg) {
		_, check, _ := strings.Cut(f.Subject, ".")
		switch {
		case f.Subject == "account" && f.Err != nil && t.Has(openstack.RoleService):
			all = append(all, area.Fail("other projects", f.Err.Error(), "an account that sees all ports", grant(t, openstack.RoleAdmin)))
		case f.Subject == "account": // the sign-in and the roles have findings of their own
		case f.Err == nil && f.UUID != "":
			all = append(all, area.Warn(check, f.Text+"; it is given by a name, which any project can use too", "a UUID", fmt.Sprintf("check the project, and set %s = %s", f.Subject, f.UUID)))
		case f.Err == nil:
			all = append(all, area.OK(check, "%s", f.Text))
		case strings.HasSuffix(check, "_network"):
			all = append(all, area.Fail(check, f.Err.Error(), "one network with a subnet that the account can see",
				fmt.Sprintf(`set %s to a UUID from "openstack network list"`, f.Subject)))
		default:
			all = append(all, area.Fail(check, f.Err.Error(), "a boot server that DHCP options can name", "set boot_listen and boot_url, or set dhcp.dhcp_provider to none"))
		}
	}
	if e.cfg.Neutron.Cleaning == "" && e.cfg.Policy.AutomatedClean {
		all = append(all, area.Warn("cleaning_network", "none is set, so a node with network interface flat or neutron cannot be cleaned unless its driver_info names one",
			"a network for the ramdisk", "set neutron.cleaning_network"))
	}
	if e.cfg.Neutron.Provisioning == "" && slices.Contains(e.cfg.Policy.Enabled["network"], "neutron") {
		all = append(all, area.Warn("provisioning_network", "none is set, so a node with network interface neutron cannot be deployed unless its driver_info names one",
			"a network for the ramdisk", "set neutron.provisioning_network"))
	}
	return all
}

// reportedOrigins is what the running conductor remembers about the names of networks. Without one it is empty.
type reportedOrigins struct{ metrics doctor.Metrics }

func (r reportedOrigins) Recall(name string) neutron.Origin {
	label := func(key string) string { return r.metrics.Label(neutron.OriginMetric, key, "name", name) }
	return neutron.Origin{Network: label("network"), Project: label("project")}
}

func (reportedOrigins) Remember(context.Context, string, neutron.Origin) {}
