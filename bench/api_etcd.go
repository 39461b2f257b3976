// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"crypto/rand"
	"fmt"
	"os/exec"
	"slices"
	"time"

	"ferrite/bench/internal/deployed"
)

// figEntry is what a request adds to the log.
const figEntry = "log_bytes_per_request"

// etcdSite is a cluster of etcd and its client. It has a key for each node.
type etcdSite struct {
	*apiCaller
	cluster *deployed.Etcd
}

// newEtcdSite adds its rows and a note to the report. It returns nil if no case is compared with etcd, or if that is not installed.
func newEtcdSite(ctx context.Context, cfg APIConfig, cases []deployedCase, r *Report) (*etcdSite, error) {
	if !slices.ContainsFunc(cases, func(x deployedCase) bool { return x.put != "" }) {
		return nil, nil
	}
	binary, _ := exec.LookPath("etcd")
	if binary == "" {
		r.Notes = append(r.Notes, "A PATCH is not compared with a put, because etcd is not installed. Debian has it in the package etcd-server.")
		return nil, nil
	}

	var hosts []string
	for i := range members {
		hosts = append(hosts, memberHost(2*members+i)) // after those of the two set-ups
	}
	cfg.say("starting %d members of etcd", members)
	cluster, err := deployed.StartEtcd(ctx, binary, cfg.Dir, hosts)
	if err != nil {
		return nil, err
	}

	for _, x := range cases {
		if x.put != "" {
			r.row(x.put, "")
		}
	}
	r.Notes = append(r.Notes, fmt.Sprintf("etcd %s has %d members, and gets its puts over gRPC without TLS. "+
		"A value has as many bytes as a plain PATCH has added to the log in the same round.", cluster.Version, members))
	cpu := func() time.Duration { return cluster.Rest(ctx) }
	return &etcdSite{&apiCaller{APIConfig: cfg, cpu: cpu}, cluster}, nil
}

// measure makes one turn of puts, with values of a size.
func (e *etcdSite) measure(ctx context.Context, x deployedCase, size int, row *Row) error {
	apis, err := e.cluster.APIs(ctx)
	if err != nil {
		return err
	}
	hosts := x.at(apis)
	value := make([]byte, size)
	_, _ = rand.Read(value) // it cannot fail

	row.set(figEntry, float64(size))
	_, err = e.drive(ctx, apiLoad{clients: e.Clients}, row, func(ctx context.Context) (sender, error) {
		client, err := deployed.DialEtcd(ctx, hosts[int(e.dialed.Add(1))%len(hosts)])
		if err != nil {
			return nil, err
		}
		put := func(i int) error { return client.Put(ctx, e.name(i), value) }
		return put, put(0) // it connects before the turn
	})
	return err
}
