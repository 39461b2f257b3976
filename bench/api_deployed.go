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

// Goals of the deployed API: CPU for a GET against that of /healthz, and the secured set-up against the plain one.
const (
	goalGet     = 2.5
	goalSecured = 1.3
)

// deployedCase is one kind of request, and where it is sent.
type deployedCase struct {
	name    string
	judged  bool   // by goalSecured
	put     string // the row of etcd with which a change is compared; "" = it is a read
	at      func(leaderFirst []string) []string
	request func(s *apiCaller, i int) apiRequest
	polls   bool // it reads unchanged nodes: each conductor has answered for each once before the turn
}

func atLeader(apis []string) []string   { return apis[:1] }
func atFollower(apis []string) []string { return apis[1:2] }
func atAll(apis []string) []string      { return apis }

func getNode(s *apiCaller, i int) apiRequest { return get("/v1/nodes/" + s.name(i)) }

var (
	deployedHealth = deployedCase{name: "/healthz at a follower", at: atFollower, request: func(*apiCaller, int) apiRequest { return get("/healthz") }}
	deployedCases  = []deployedCase{
		{name: us + ", GET one node at the leader", judged: true, at: atLeader, request: getNode, polls: true},
		{name: us + ", GET one node at a follower", judged: true, at: atFollower, request: getNode, polls: true},
		{name: us + ", GET one node, spread", judged: true, at: atAll, request: getNode, polls: true},
		{name: us + ", PATCH at a follower", judged: true, at: atFollower, request: (*apiCaller).patch, put: "etcd, put at a follower"},
		{name: us + ", PATCH, spread", at: atAll, request: (*apiCaller).patch, put: "etcd, put, spread"},
	}
)

// deployment is a cluster and its client.
type deployment struct {
	*apiCaller
	cluster *deployed.Cluster
	label   string // ends the names of its rows
}

// DeployedAPI measures what a request costs three conductors together. A plain cluster with small nodes takes turns with one that has
// TLS, an API token and real nodes, and with etcd where that is installed. This process is only their client.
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
	etcd, err := newEtcdSite(ctx, cfg, cases, r)
	if err != nil {
		return nil, err
	}
	if etcd != nil {
		defer etcd.cluster.Stop()
	}

	for i := range cfg.Rounds * len(turns) {
		if err := takeDeployedTurns(ctx, r, turns[i%len(turns)], both, etcd); err != nil {
			return nil, err
		}
		cfg.step(i+1, cfg.Rounds*len(turns))
	}
	r.sum()
	judgeDeployed(r, cases, both[0].label, both[1].label)
	return r, nil
}

// takeDeployedTurns measures a case in each set-up. etcd, which may be nil, follows the plain one.
func takeDeployedTurns(ctx context.Context, r *Report, x deployedCase, both []*deployment, etcd *etcdSite) error {
	for _, d := range both {
		row := r.find(x.name + d.label)
		if x.put == "" || d.tls != nil {
			if _, err := d.measure(ctx, x, row); err != nil {
				return fmt.Errorf("%s: %w", row.Name, err)
			}
			continue
		}

		size, err := d.measureChanges(ctx, x, row)
		if err != nil {
			return fmt.Errorf("%s: %w", row.Name, err)
		}
		if etcd == nil {
			continue
		}
		if err := etcd.measure(ctx, x, size, r.find(x.put)); err != nil {
			return fmt.Errorf("%s: %w", x.put, err)
		}
	}
	return nil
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

// measureChanges makes one turn, and returns the bytes that a request has added to the log.
func (d *deployment) measureChanges(ctx context.Context, x deployedCase, row *Row) (int, error) {
	before, err := d.cluster.LogBytes(ctx)
	if err != nil {
		return 0, err
	}
	requests, err := d.measure(ctx, x, row)
	if err != nil {
		return 0, err
	}
	after, err := d.cluster.LogBytes(ctx)
	if err != nil {
		return 0, err
	}

	size := (after - before) / requests
	row.set(figEntry, float64(size))
	return size, nil
}

// measure makes one turn, and returns the number of its requests.
func (d *deployment) measure(ctx context.Context, x deployedCase, row *Row) (int, error) {
	apis, err := d.cluster.APIs(ctx)
	if err != nil {
		return 0, err
	}
	request := func(i int) apiRequest { return x.request(d.apiCaller, i) }
	if x.polls {
		for _, host := range x.at(apis) {
			d.hosts = []string{host}
			if _, err := d.load(ctx, apiLoad{clients: d.Clients, count: d.Nodes, request: request}, nil); err != nil {
				return 0, err
			}
		}
	}
	d.hosts = x.at(apis)
	return d.load(ctx, apiLoad{clients: d.Clients, request: request}, row)
}

// judgeDeployed adds the ratios and the goals. plain and secured are the labels of the set-ups.
func judgeDeployed(r *Report, cases []deployedCase, plain, secured string) {
	for _, x := range cases {
		a, b := r.find(x.name+plain), r.find(x.name+secured)
		if x.put == "" {
			health := r.find(deployedHealth.name + plain)
			r.compare(a, health, figRequestCPU)
			r.compare(b, r.find(deployedHealth.name+secured), figRequestCPU)
			r.goal(a.Name+": CPU against /healthz", ratioOf(a, health, figRequestCPU), goalGet)
		} else if put := r.find(x.put); put != nil {
			r.compare(a, put, figRequestCPU)
		}

		r.compare(b, a, figRequestCPU)
		if x.judged {
			r.goal(x.name+": CPU, secured against plain", ratioOf(b, a, figRequestCPU), goalSecured)
		}
	}
}
