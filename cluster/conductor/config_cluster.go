// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"crypto/tls"
	"fmt"
	"net"

	"ferrite/cluster"
)

// Cable replaces the network between conductors, so that tests can cut it.
type Cable = cluster.Cable

// Cluster configures a conductor as a member of a cluster.
type Cluster struct {
	Gossip    string   `setting:"gossip_listen"` // host:port; port 0 = any, here and below
	Raft      string   `setting:"raft_listen"`
	Remote    string   `setting:"remote_listen"`
	NATS      string   `setting:"nats_routes_listen"` // for routes between the embedded NATS servers; "" = any port beside Gossip's address
	Advertise string   `setting:"advertise_address"`  // address that others reach all of these at; "" = the ones listened on
	Join      []string `setting:"join"`               // host:port of others' gossip
	Expect    int      `setting:"bootstrap_expect"`   // members to wait for before a new log begins
	Profile   string   `setting:"gossip_profile"`     // a name of cluster.Profiles
	// Inherited gives the settings to pass on to a conductor that joins by token; nil = tokens are refused. It needs Config.APITLS.
	Inherited func() map[string]string
	// Marks tell new members of 0.10.0 which kinds of settings this one applies (ADR 77).
	Marks uint8
	// Entering is called before a new data folder gets its log. Its error ends the start. It may be nil.
	Entering func() error
	// TLS returns the configuration for each new connection, in or out, because certificates are renewed. nil = plaintext.
	TLS func() *tls.Config
	// Cable carries all traffic to other conductors; nil = the network.
	Cable Cable
	// Transport replaces protoactor's remote as the hop's transport, for tests in one process.
	Transport func(listen string) (cluster.Transport, error)
	// Through replaces the sockets of the gossip, so that tests can run on a fake clock; nil = sockets.
	Through cluster.Through
}

// Validate returns an error that names the invalid setting.
func (c *Cluster) Validate() error {
	for _, row := range []struct{ name, listen string }{{"gossip_listen", c.Gossip}, {"raft_listen", c.Raft}, {"remote_listen", c.Remote}} {
		host, _, err := net.SplitHostPort(row.listen)
		ip := net.ParseIP(host)
		switch {
		case err != nil || ip == nil:
			return fmt.Errorf("%s is %q: wanted ADDRESS:PORT, like 10.0.0.1:7946", row.name, row.listen)
		case ip.IsUnspecified() && c.Advertise == "":
			return fmt.Errorf("%s is %q: wanted the address that the other conductors reach this one at, or advertise_address beside it", row.name, row.listen)
		case !ip.IsLoopback() && c.TLS == nil && row.name != "gossip_listen":
			return fmt.Errorf("%s is %q, but tls_ca, tls_cert and tls_key are not given: wanted them, or a loopback address, because this port speaks in clear", row.name, row.listen)
		}
	}
	if c.Advertise != "" && net.ParseIP(c.Advertise) == nil {
		return fmt.Errorf("advertise_address is %q: wanted an IP address", c.Advertise)
	}
	if c.Expect < 1 {
		return fmt.Errorf("bootstrap_expect is %d: wanted the number of conductors that a new cluster begins with, 1 at least", c.Expect)
	}
	if c.Expect > 1 && len(c.Join) == 0 {
		return fmt.Errorf("bootstrap_expect is %d, but join is empty: wanted the gossip address of another conductor at least", c.Expect)
	}
	return nil
}
