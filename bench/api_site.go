// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"os"
	"strings"
	"time"

	"ferrite/bench/internal/fill"
	"ferrite/cluster/conductor"
)

// siteName is the name of the conductor that stores the nodes.
const siteName = "bench"

// apiSite is a conductor with stored nodes, and a client of it. No BMC is ever asked.
type apiSite struct {
	*apiCaller
	conductor *conductor.Conductor
	data      string // its folder
}

func newAPISite(ctx context.Context, cfg APIConfig) (*apiSite, error) {
	dir, err := os.MkdirTemp(cfg.Dir, "api")
	if err != nil {
		return nil, err
	}
	cc := conductor.Defaults()
	cc.Name, cc.DataDir, cc.APIListen, cc.NATSListen, cc.SyncInterval, cc.ServeOn = siteName, dir, "127.0.0.1:0", "", 0, 0
	cc.Logger = quiet()
	cc.Policy.History, cc.Policy.ResourceClass = true, benchClass
	cc.APILimits.PerAddress = cfg.Watchers + 8*cfg.Clients + 256
	c, err := conductor.Start(ctx, cc)
	if err != nil {
		return nil, err
	}
	s := &apiSite{apiCaller: &apiCaller{APIConfig: cfg, cpu: cpuTime, hosts: []string{strings.TrimPrefix(c.APIURL(), "http://")}}, conductor: c, data: dir}
	err = c.Seed(ctx, "ipmi", cfg.Nodes, func(i int) (string, map[string]any) { return s.name(i), driverInfo(i, 623) }, nil)
	if err == nil {
		err = await(ctx, 10*time.Minute, func() bool { return c.Activated() >= cfg.Nodes })
	}
	if err == nil {
		err = cfg.equip(cfg.Nodes, s.name, cfg.Progress, func(o fill.Order) error { return fill.Nodes(ctx, c, o) })
	}
	if err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func (s *apiSite) close() {
	_ = s.conductor.Shutdown(context.Background()) // the bench is over
}
