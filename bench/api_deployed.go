// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"os"
	"time"

	"ferrite/bench/internal/deployed"
)

// DeployedName is the name of DeployedAPI's report.
const DeployedName = "api-deployed"

// Goals of the deployed API: CPU for a request against that of /healthz, and the secured set-up against the plain one.
const (
	goalGet     = 2.5
	goalPatch   = 50
	goalSecured = 1.3
)

// deployedCase is one kind of request, and where it is sent.
type deployedCase struct {
	name    string
	goal    float64 // against /healthz in the plain set-up; 0 = none
	at      func(leaderFirst []string) []string
	request func(s *apiCaller, i int) apiRequest
	polls   bool // it reads unchanged nodes: each conductor has answered for each once before the turn
}

func atLeader(apis []string) []string   { return apis[:1] }
func atFollower(apis []string) []string { return apis[1:2] }
func atAll(apis []string) []string      { return apis }

func getNode(s *apiCaller, i int) apiRequest { return get("/v1/nodes/" + s.name(i)) }

var (
	deployedHealth = deployedCase{"/healthz at a follower", 0, atFollower, func(*apiCaller, int) apiRequest { return get("/healthz") }, false}
	deployedCases  = []deployedCase{
		{us + ", GET one node at the leader", goalGet, atLeader, getNode, true},
		{us + ", GET one node at a follower", goalGet, atFollower, getNode, true},
		{us + ", GET one node, spread", goalGet, atAll, getNode, true},
		{us + ", PATCH at a follower", goalPatch, atFollower, (*apiCaller).patch, false},
		{us + ", PATCH, spread", 0, atAll, (*apiCaller).patch, false},
	}
)

// deployment is a cluster and its client.
type deployment struct {
	*apiCaller
	cluster *deployed.Cluster
	label   string // ends the names of its rows
}

// DeployedAPI measures what a request costs three conductors together. A plain cluster with small nodes takes turns with one that has
// TLS, an API token and real nodes. This process is only their client.
func DeployedAPI(ctx context.Context, cfg APIConfig) (*Report, error) {
	cases, err := chosen(deployedCases, func(x deployedCase) string { return x.name }, cfg.Only)
	if err != nil {
		return nil, err
	}
	r := newReport(DeployedName, cfg.Nodes, cfg.Rounds)
	r.Notes = append(r.Notes,
		fmt.Sprintf("%d connections, %s a turn. CPU is that of all %d conductors until they are at rest again, without the client's. Notifications are at level info.", cfg.Clients, cfg.For, members),
		"Plain: small nodes, and neither TLS nor authentication. Secured: TLS at the API and between the conductors, an API token, and nodes with "+realParts(cfg.DriveKB)+".",
		"Goals are for 2,000 nodes and 64 connections on two cores.")
	var both []*deployment
	for _, secured := range []bool{false, true} {
		d, err := newDeployment(ctx, cfg, secured)
		if err != nil {
			return nil, err
		}
		defer d.cluster.Stop()
		both = append(both, d)
	}
	turns := append([]deployedCase{deployedHealth}, cases...)
	cfg.say("%d rounds of %d cases in two set-ups", cfg.Rounds, len(turns))
	for _, d := range both {
		for _, x := range turns {
			r.row(x.name+d.label, "")
		}
	}
	for i := range cfg.Rounds * len(turns) {
		x := turns[i%len(turns)]
		for _, d := range both {
			if err := d.measure(ctx, x, r.find(x.name+d.label)); err != nil {
				return nil, fmt.Errorf("%s%s: %w", x.name, d.label, err)
			}
		}
		cfg.step(i+1, cfg.Rounds*len(turns))
	}
	r.sum()
	judgeDeployed(r, cases, both[0].label, both[1].label)
	return r, nil
}

// newDeployment fills a lone conductor's folder, and starts a cluster from it. Every node is then changed once, so that its owner has
// claimed it.
func newDeployment(ctx context.Context, cfg APIConfig, secured bool) (_ *deployment, err error) {
	d, first := &deployment{label: " (plain)"}, 0
	if cfg.Real = secured; secured {
		d.label, first = " (secured)", members
	}
	if cfg.Dir, err = os.MkdirTemp(cfg.Dir, "cluster"); err != nil {
		return nil, err
	}
	cfg.say("storing %d nodes%s", cfg.Nodes, d.label)
	lone, err := newAPISite(ctx, cfg)
	if err != nil {
		return nil, err
	}
	lone.close()
	cluster := deployed.Config{Binary: cfg.Self, Dir: cfg.Dir, Founder: siteName, Data: lone.data, Secure: secured}
	for i := range members {
		cluster.Hosts = append(cluster.Hosts, memberHost(first+i))
	}
	cfg.say("starting %d conductors%s", members, d.label)
	if d.cluster, err = deployed.Start(ctx, cluster); err != nil {
		return nil, err
	}
	d.apiCaller = &apiCaller{APIConfig: cfg, tls: d.cluster.TLS, authorization: d.cluster.Authorization, cpu: func() time.Duration { return d.cluster.Rest(ctx) }}
	if d.hosts, err = d.cluster.APIs(ctx); err == nil {
		_, err = d.load(ctx, apiLoad{clients: cfg.Clients, count: cfg.Nodes, request: d.patch}, nil)
	}
	if err != nil {
		d.cluster.Stop()
		return nil, err
	}
	return d, nil
}

// measure makes one turn.
func (d *deployment) measure(ctx context.Context, x deployedCase, row *Row) error {
	apis, err := d.cluster.APIs(ctx)
	if err != nil {
		return err
	}
	request := func(i int) apiRequest { return x.request(d.apiCaller, i) }
	if x.polls {
		for _, host := range x.at(apis) {
			d.hosts = []string{host}
			if _, err := d.load(ctx, apiLoad{clients: d.Clients, count: d.Nodes, request: request}, nil); err != nil {
				return err
			}
		}
	}
	d.hosts = x.at(apis)
	_, err = d.load(ctx, apiLoad{clients: d.Clients, request: request}, row)
	return err
}

// judgeDeployed adds the ratios and the goals. plain and secured are the labels of the set-ups.
func judgeDeployed(r *Report, cases []deployedCase, plain, secured string) {
	for _, label := range []string{plain, secured} {
		for _, x := range cases {
			r.compare(r.find(x.name+label), r.find(deployedHealth.name+label), figRequestCPU)
		}
	}
	for _, x := range cases {
		a, b := r.find(x.name+plain), r.find(x.name+secured)
		r.compare(b, a, figRequestCPU)
		if x.goal > 0 {
			r.goal(a.Name+": CPU against /healthz", ratioOf(a, r.find(deployedHealth.name+plain), figRequestCPU), x.goal)
			r.goal(x.name+": CPU, secured against plain", ratioOf(b, a, figRequestCPU), goalSecured)
		}
	}
}
