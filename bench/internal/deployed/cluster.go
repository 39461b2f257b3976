// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package deployed

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"ferrite/client"
	"ferrite/internal/ctxtime"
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

	all  []*process
	http *http.Client
	api  *client.Client // of the founder
}

const (
	formTime  = 10 * time.Minute // for all conductors to have the founder's data
	lookEvery = 100 * time.Millisecond
)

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
	ctx, cancel := context.WithTimeout(ctx, formTime)
	defer cancel()
	var login credentials
	scheme := "http://"
	if cfg.Secure {
		if login, err = newCredentials(cfg.Dir); err != nil {
			return err
		}
		c.TLS, scheme = login.tls, "https://"
	}
	founder := scheme + apiAddress(cfg.Hosts[0])
	c.http = &http.Client{Transport: &http.Transport{TLSClientConfig: c.TLS}}
	c.api = client.New(founder, client.WithHTTPClient(c.http), client.WithBasicAuth(user, login.password))
	for i, host := range cfg.Hosts {
		name, data := cfg.Founder, cfg.Data
		args := append(settings(host, cfg.Data), login.flags...)
		if i > 0 {
			name += strconv.Itoa(i + 1)
			data, args = filepath.Join(cfg.Dir, name), append(args, "--join", gossipAddress(cfg.Hosts[0]))
		}
		p, err := launch(cfg.Binary, name, filepath.Join(cfg.Dir, name+".log"), append(args, "--name", name, "--data-dir", data))
		if err != nil {
			return err
		}
		p.api, c.all = apiAddress(host), append(c.all, p)
		if i == 0 {
			if err := c.await(ctx, func(s *client.Cluster) bool { return s.Quorum }); err != nil {
				return err
			}
		}
	}
	if err := c.await(ctx, c.formed); err != nil || !cfg.Secure {
		return err
	}
	created, err := c.api.CreateToken(ctx, client.NewToken{Name: "bench", Role: "admin"})
	c.Authorization = "Bearer " + created.Token
	return err
}

func apiAddress(host string) string    { return net.JoinHostPort(host, "6385") }
func gossipAddress(host string) string { return net.JoinHostPort(host, "7946") }

// settings are the arguments that every conductor gets.
func settings(host, foundersData string) []string {
	return []string{
		"serve", "--api-listen", apiAddress(host), "--gossip-listen", gossipAddress(host), "--nats-listen", net.JoinHostPort(host, "4222"),
		"--cluster-key-file", filepath.Join(foundersData, "cluster.key"), "--notification-level", "info",
		"--sync-power-state-interval", "0", "--health-check-interval", "0",
	}
}

// formed reports whether every conductor votes, has the whole log, and has its share of the nodes.
func (c *Cluster) formed(s *client.Cluster) bool {
	unready := func(m client.Member) bool {
		votes := m.Role == "leader" || m.Role == "voter"
		return !votes || m.Lag > 0 || m.Nodes == 0
	}
	return len(s.Members) == len(c.all) && !slices.ContainsFunc(s.Members, unready)
}

// await asks the founder until the cluster's status is as wanted.
func (c *Cluster) await(ctx context.Context, wanted func(*client.Cluster) bool) error {
	for {
		for _, p := range c.all {
			if err := p.failure(); err != nil {
				return err
			}
		}
		status, err := c.api.Cluster(ctx)
		if err == nil && wanted(status) {
			return nil
		}
		if !ctxtime.Sleep(ctx, lookEvery) {
			return fmt.Errorf("the conductors have not formed a cluster: %w", errors.Join(ctx.Err(), err))
		}
	}
}

// APIs returns the host and port of each conductor's API, the leader's first.
func (c *Cluster) APIs(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	leader := -1
	err := c.await(ctx, func(s *client.Cluster) bool {
		leader = slices.IndexFunc(c.all, func(p *process) bool { return p.name == s.Leader })
		return leader >= 0
	})
	if err != nil {
		return nil, err
	}
	apis := make([]string, len(c.all))
	for i := range apis {
		apis[i] = c.all[(leader+i)%len(c.all)].api
	}
	return apis, nil
}

// CPU returns the time that all conductors have used so far.
func (c *Cluster) CPU() (used time.Duration) {
	for _, p := range c.all {
		used += p.cpu()
	}
	return used
}

// Conductors are at rest when they use less than restShare of a core together. They get restWait to come to that.
const (
	restShare = 0.1
	restWait  = 30 * time.Second
)

// Rest waits for the work that follows requests, such as writing the state and collecting garbage. It returns CPU as of the start of
// the first quiet moment.
func (c *Cluster) Rest(ctx context.Context) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, restWait)
	defer cancel()
	const moment = 2 * lookEvery // longer than the state waits to be written
	for {
		before := c.CPU()
		if !ctxtime.Sleep(ctx, moment) || (c.CPU()-before).Seconds() < restShare*moment.Seconds() {
			return before
		}
	}
}

// Stop ends the conductors at once.
func (c *Cluster) Stop() {
	for _, p := range c.all {
		p.kill()
	}
	if c.http != nil {
		c.http.CloseIdleConnections()
	}
}
