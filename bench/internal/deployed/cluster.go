// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package deployed

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"ferrite/client"
	"ferrite/internal/host/doctor"
	"ferrite/internal/host/launch"
)

// Config describes a cluster.
type Config struct {
	Binary  string
	Dir     string   // takes the folders, keys and logs
	Hosts   []string // a loopback address for each conductor
	Founder string   // the name of the conductor that Data belongs to
	Data    string
	Secure  bool // TLS at the API and between the conductors, and an API token
}

// Cluster is conductors that run.
type Cluster struct {
	TLS           *tls.Config // for clients; nil = plain HTTP
	Authorization string      // the value of that header; "" = none is needed

	conductors []launch.Conductor
	processes  // in the same order
	http       *http.Client
	api        *client.Client // of the founder
	metricsURL string         // likewise
}

// formTime is for all conductors to have the founder's data.
const formTime = 10 * time.Minute

// Start returns when all conductors vote and own their share of the nodes.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	c := &Cluster{}
	if err := c.start(ctx, cfg); err != nil {
		c.Stop()
		return nil, err
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context, cfg Config) (err error) {
	var login credentials
	scheme := "http://"
	if cfg.Secure {
		if login, err = newCredentials(cfg.Dir); err != nil {
			return err
		}
		c.TLS, scheme = login.tls, "https://"
	}
	founder := scheme + apiAddress(cfg.Hosts[0])
	c.metricsURL = founder + "/metrics"
	c.http = &http.Client{Transport: &http.Transport{TLSClientConfig: c.TLS}, Timeout: time.Minute}
	c.api = client.New(founder, client.WithHTTPClient(c.http), client.WithBasicAuth(user, login.password))
	for i, host := range cfg.Hosts {
		own := launch.Conductor{
			Name: cfg.Founder, Dir: cfg.Data, KeyFile: filepath.Join(cfg.Data, "cluster.key"),
			API: apiAddress(host), Gossip: net.JoinHostPort(host, "7946"), NATS: net.JoinHostPort(host, "4222"),
		}
		if i > 0 {
			own.Name += strconv.Itoa(i + 1)
			own.Dir, own.Join = filepath.Join(cfg.Dir, own.Name), c.conductors[0].Gossip
		}
		cmd := launch.Command(cfg.Binary, slices.Concat(serve, own.Flags(), login.flags)...)
		p, err := launch.Start(cmd, filepath.Join(cfg.Dir, own.Name+".log"))
		if err != nil {
			return err
		}
		c.conductors, c.all = append(c.conductors, own), append(c.all, p)
		if i == 0 {
			if err := c.await(ctx, formTime, func(s *client.Cluster) bool { return s.Quorum }); err != nil {
				return err
			}
		}
	}
	if err := c.await(ctx, formTime, c.formed); err != nil || !cfg.Secure {
		return err
	}
	created, err := c.api.CreateToken(ctx, client.NewToken{Name: "bench", Role: "admin"})
	c.Authorization = "Bearer " + created.Token
	return err
}

func apiAddress(host string) string { return net.JoinHostPort(host, "6385") }

// serve are the arguments that every conductor gets.
var serve = []string{"serve", "--notification-level", "info", "--sync-power-state-interval", "0", "--health-check-interval", "0"}

// formed reports whether every conductor votes, has the whole log, and has its share of the nodes.
func (c *Cluster) formed(s *client.Cluster) bool {
	unready := func(m client.Member) bool {
		votes := m.Role == "leader" || m.Role == "voter"
		return !votes || m.Lag > 0 || m.Nodes == 0
	}
	return len(s.Members) == len(c.all) && !slices.ContainsFunc(s.Members, unready)
}

// await asks the founder until the cluster's status is as wanted.
func (c *Cluster) await(ctx context.Context, limit time.Duration, wanted func(*client.Cluster) bool) error {
	return launch.Await(ctx, limit, func() error {
		status, err := c.api.Cluster(ctx)
		if err != nil || !wanted(status) {
			return errors.Join(errors.New("the conductors have not formed a cluster"), err)
		}
		return nil
	}, c.all...)
}

// APIs returns the host and port of each conductor's API, the leader's first.
func (c *Cluster) APIs(ctx context.Context) ([]string, error) {
	leader := -1
	err := c.await(ctx, time.Minute, func(s *client.Cluster) bool {
		leader = slices.IndexFunc(c.conductors, func(x launch.Conductor) bool { return x.Name == s.Leader })
		return leader >= 0
	})
	if err != nil {
		return nil, err
	}
	apis := make([]string, len(c.all))
	for i := range apis {
		apis[i] = c.conductors[(leader+i)%len(apis)].API
	}
	return apis, nil
}

// LogBytes returns the size of the entries that the first conductor has applied.
func (c *Cluster) LogBytes(ctx context.Context) (int, error) {
	metrics, err := readMetrics(ctx, c.http, c.metricsURL)
	return metrics.Count("conductor_raft_applied_bytes_total"), err
}

func readMetrics(ctx context.Context, with *http.Client, url string) (doctor.Metrics, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	answer, err := with.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()

	return doctor.ReadMetrics(answer.Body)
}

// Stop ends the conductors at once.
func (c *Cluster) Stop() {
	c.kill()
	if c.http != nil {
		c.http.CloseIdleConnections()
	}
}
