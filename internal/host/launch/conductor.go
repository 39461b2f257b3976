// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package launch

import (
	"fmt"
	"net"
	"strconv"
	"strings"
)

// Conductor has the settings that tell one conductor from another, and make it a member of a cluster. Every release knows their flags.
type Conductor struct {
	Name, Dir, KeyFile                      string
	API, NATS, Gossip, Raft, Remote, Routes string // where it listens
	Join                                    string // gossip addresses, with commas between them
	Expect                                  int    // how many conductors found the cluster
}

// Cluster returns the founders of a cluster: c1 at the first host, c2 at the second, and so on. Each listener has a free port. The caller
// adds the folders.
func Cluster(keyFile string, hosts ...string) ([]Conductor, error) {
	all, gossip := make([]Conductor, len(hosts)), make([]string, len(hosts))
	for i, host := range hosts {
		c := &all[i]
		c.Name, c.KeyFile, c.Expect = fmt.Sprint("c", i+1), keyFile, len(hosts)
		for _, address := range []*string{&c.API, &c.NATS, &c.Gossip, &c.Raft, &c.Remote, &c.Routes} {
			port, err := Port("127.0.0.1") // the host may be in another network namespace
			if err != nil {
				return nil, err
			}
			*address = net.JoinHostPort(host, strconv.Itoa(port))
		}
		gossip[i] = c.Gossip
	}
	for i := range all {
		all[i].Join = strings.Join(gossip, ",")
	}
	return all, nil
}

// Flags returns the flags of "ferrite serve" for the settings that are not zero. Each flag is followed by its value.
func (c Conductor) Flags() (flags []string) {
	for _, pair := range [][]string{
		{"--name", c.Name},
		{"--data-dir", c.Dir},
		{"--cluster-key-file", c.KeyFile},
		{"--api-listen", c.API},
		{"--nats-listen", c.NATS},
		{"--gossip-listen", c.Gossip},
		{"--raft-listen", c.Raft},
		{"--remote-listen", c.Remote},
		{"--nats-routes-listen", c.Routes},
		{"--join", c.Join},
	} {
		if pair[1] != "" {
			flags = append(flags, pair...)
		}
	}
	if c.Expect > 0 {
		flags = append(flags, "--bootstrap-expect", strconv.Itoa(c.Expect))
	}
	return flags
}
