// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"

	"ferrite/cluster/certs"
	"ferrite/cluster/conductor"
	"ferrite/cluster/join"
	"ferrite/internal/config"
	"ferrite/internal/text/textfile"
	"ferrite/persistence/raftstore"
)

// Default ports of a conductor.
const (
	PortRaft   = "7947"
	portRemote = "7948"
)

// clusterSettings reads the settings of a cluster member.
func clusterSettings(s *config.Config, c *conductor.Config) error {
	if s.JoinsByURL() {
		return fmt.Errorf("join is a URL, but %s is missing or unreadable: \"ferrite serve\" fetches it at its first start, with join_token", join.SettingsFile(c.DataDir))
	}
	gossip := s.String("gossip_listen")
	if gossip == "" {
		for _, key := range []string{"raft_listen", "remote_listen", "advertise_address", "tls_ca", "tls_cert", "tls_key", "nats_routes_listen"} {
			if s.String(key) != "" {
				return fmt.Errorf("%s is given, but gossip_listen is not: wanted the address of the gossip, which makes this conductor one of several", key)
			}
		}
		if len(s.Strings("join")) > 0 || s.Int("bootstrap_expect") > 1 {
			return errors.New("join or bootstrap_expect is given, but gossip_listen is not: wanted the address of the gossip, which makes this conductor one of several")
		}
		return nil
	}
	host, _, err := net.SplitHostPort(gossip)
	if err != nil {
		return fmt.Errorf("gossip_listen is %q: wanted ADDRESS:PORT, like 10.0.0.1:7946", gossip)
	}
	x := &conductor.Cluster{}
	s.Fill(x)
	x.Raft = cmp.Or(x.Raft, net.JoinHostPort(host, PortRaft))
	x.Remote = cmp.Or(x.Remote, net.JoinHostPort(host, portRemote))
	if s.String("tls_ca_key") != "" && s.String("tls_cert") == "" && s.String("tls_key") == "" {
		x.TLS, err = issued(s, certs.Request{Name: c.Name, Hosts: reachedAt(x), Peer: true})
	} else {
		x.TLS, err = mutualTLS(s.String("tls_ca"), s.String("tls_cert"), s.String("tls_key"), reachedAt(x))
	}
	if err != nil {
		return err
	}
	if s.String("cluster_key_file") == "" && x.Expect+len(x.Join) > 1 {
		return errors.New("cluster_key_file is not given: wanted one file for all conductors of the cluster, \"ferrite cluster key\" makes it")
	}
	if x.Cable, err = cable(host); err != nil {
		return err
	}
	c.Cluster = x
	return nil
}

// reachedAt are the hosts that a conductor's certificate is for.
func reachedAt(x *conductor.Cluster) (hosts []string) {
	if x.Advertise != "" {
		return []string{x.Advertise}
	}
	for _, listen := range []string{x.Raft, x.Remote, x.NATS} {
		host, _, err := net.SplitHostPort(listen)
		if ip := net.ParseIP(host); err == nil && !ip.IsUnspecified() && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// mutualTLS configures the ports between conductors: both sides present certificates of one CA. It follows changes of the files; nil =
// none of the three is given.
func mutualTLS(ca, cert, key string, hosts []string) (func() *tls.Config, error) {
	if ca == "" && cert == "" && key == "" {
		return nil, nil
	}
	if ca == "" || cert == "" || key == "" {
		return nil, errors.New("wanted all of tls_ca, tls_cert and tls_key, or none")
	}
	f, err := watch("the certificate for other conductors", func(files []string) (*tls.Config, error) {
		return readMutualTLS(files[0], files[1], files[2], hosts)
	}, ca, cert, key)
	if err != nil {
		return nil, err
	}
	return f.get, nil
}

func readMutualTLS(ca, cert, key string, hosts []string) (*tls.Config, error) {
	pool, err := textfile.Roots(ca)
	if err != nil {
		return nil, fmt.Errorf("tls_ca: %w", err)
	}
	pair, err := textfile.KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("tls_cert %s and tls_key %s: %w", cert, key, err)
	}
	both := certs.Mutual(pair, pool)
	if err := raftstore.CheckTLS(both, hosts...); err != nil {
		return nil, fmt.Errorf("tls_cert %s, tls_ca %s: %w", cert, ca, err)
	}
	return both, nil
}
