// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"time"
)

// RedfishContenders are what the Redfish sweep can be compared with.
func RedfishContenders() []string { return []string{"tcp", "gofish", "sushy"} }

const (
	redfishWhole  = "ferrite, whole conductor, kept connections"
	redfishEngine = "ferrite, engine alone, kept connections"
	redfishEach   = "ferrite, engine alone, a resumed connection per poll"
	plainName     = "the same exchange over plain TCP"
	gofishName    = "gofish, kept connections"
	sushyName     = "sushy get_system"

	sushySample = 20 // BMCs
)

// syncRedfish is Sync over Redfish.
func syncRedfish(ctx context.Context, cfg SyncConfig) (*Report, error) {
	r := newReport("sync-redfish", cfg.BMCs, cfg.Rounds)
	cfg.describe(r)
	r.Notes = append(r.Notes, "Ferrite and plain TCP ask for power and health with $select; gofish and sushy read the whole system, as their users do. "+
		"The simulators share the cores and limit the rates; CPU, and memory at rest, are those of the contender's process alone.")
	w := cfg.crew(ctx)
	defer w.goHome()
	all, err := redfishContenders(w, cfg, r)
	if err != nil {
		return nil, err
	}
	cfg.say("%d rounds of %d contenders", cfg.Rounds, len(all))
	if err := turns(all, cfg.Rounds, cfg.Progress); err != nil {
		return nil, err
	}
	if err := rest(ctx, w); err != nil {
		return nil, err
	}
	if err := finishSync(ctx, w, cfg, r); err != nil {
		return nil, err
	}
	for _, pair := range [][2]string{
		{redfishEngine, plainName}, {redfishWhole, plainName}, {gofishName, redfishEngine}, {sushyName, redfishEngine}, {redfishEach, redfishEngine},
	} {
		if a, b := r.find(pair[0]), r.find(pair[1]); a != nil && b != nil {
			r.compare(a, b, figCPU)
		}
	}
	return r, nil
}

// redfishContenders starts each contender with a simulator of its own, which counts its requests and logins.
func redfishContenders(w *crew, cfg SyncConfig, r *Report) (all []contender, _ error) {
	for _, x := range []struct {
		name, kind string
		least      int // readings a turn
	}{
		{redfishWhole, "conductor", 10_000},
		{redfishEngine, "engine", 10_000},
		{redfishEach, "engine", 200},
		{plainName, "tcp", 10_000},
		{gofishName, "gofish", 2000},
		{sushyName, "sushy", 0},
	} {
		if slices.Contains(RedfishContenders(), x.kind) && !slices.Contains(cfg.Against, x.kind) {
			continue
		}
		cfg.say("starting %s", x.name)
		port, err := cfg.freePort()
		if err != nil {
			return nil, err
		}
		s := setup{Kind: "sim", BMCs: cfg.BMCs, Port: port, Redfish: true, Plain: x.kind == "tcp", PerPoll: x.name == redfishEach, Paced: cfg.Paced}
		bmcs, err := w.hire(s)
		if err != nil {
			return nil, err
		}
		if s.Kind = x.kind; x.kind == "sushy" {
			all = append(all, contender{r.row(x.name, "a connection per poll, as Ironic has it"), 1, func() (sample, error) { return sushy(w.ctx, s) }})
			continue
		}
		h, err := w.hire(s)
		if err != nil {
			return nil, err
		}
		if _, err := h.ask(request{Do: "round", N: 3, Window: cfg.Window}); err != nil { // logins, and the first health of each node
			return nil, err
		}
		h.row = r.row(x.name, "")
		least := min(x.least, cfg.least())
		all = append(all, counted(byWorker(h.row, h, cfg.BMCs, cfg.Window, least), bmcs, max(1, least/cfg.BMCs)*cfg.BMCs))
	}
	return all, nil
}

// rest lets idle goroutines end and buffer pools empty. They grow with --window, and the memory figure is about kept connections.
func rest(ctx context.Context, w *crew) error {
	err := pause(ctx, 6*time.Second)
	for _, h := range w.all {
		if h.row != nil && err == nil {
			_, err = h.ask(request{Do: "memory"})
		}
	}
	return err
}

// counted adds to each turn the counts from the BMCs' side.
func counted(c contender, bmcs *helper, readings int) contender {
	return contender{c.row, c.every, func() (sample, error) {
		before, err := bmcs.ask(request{})
		if err != nil {
			return sample{}, err
		}
		s, err := c.round()
		if err != nil {
			return s, err
		}
		after, err := bmcs.ask(request{})
		c.row.add("requests_per_reading", float64(after.Seen-before.Seen)/float64(readings))
		c.row.add("logins", float64(after.Count-before.Count))
		return s, err
	}}
}

// freePort finds a port for the simulator of the protocol.
func (c SyncConfig) freePort() (int, error) {
	if !c.Redfish {
		return freeUDP()
	}
	ln, err := net.Listen("tcp4", ":0")
	if err != nil {
		return 0, err
	}
	return ln.Addr().(*net.TCPAddr).Port, ln.Close()
}

// sushyScript times the readings only, not Python's start or the logins.
const sushyScript = `
import json, sys, time, sushy
path, *urls = sys.argv[1:]
auths = [sushy.auth.SessionAuth("admin", "password") for _ in urls]
roots = [sushy.Sushy(url, auth=auth, verify=False) for url, auth in zip(urls, auths)]
def read():
    for root in roots:
        assert root.get_system(path).power_state == sushy.PowerState.OFF
read()
cpu, began = time.process_time(), time.monotonic()
read()
print(json.dumps({"cpu": (time.process_time() - cpu) * 1e6 / len(roots), "rate": len(roots) / (time.monotonic() - began)}))
for auth in auths:
    auth.close()
`

func sushy(ctx context.Context, s setup) (result sample, _ error) {
	args := []string{"-W", "ignore", "-c", sushyScript, benchSystem}
	for i := range min(s.BMCs, sushySample) {
		args = append(args, "https://"+s.authority(i))
	}
	c := exec.CommandContext(ctx, "/usr/bin/python3", args...)
	c.Env = []string{"LC_ALL=C"} // no proxy, and no CA bundle that would override verify=False
	out, err := c.CombinedOutput()
	if err == nil {
		err = json.Unmarshal(out, &result)
	}
	if err != nil {
		return result, fmt.Errorf("%w: %.300s; install it (apt-get install python3-sushy), or leave it out of --against", err, out)
	}
	return result, nil
}
