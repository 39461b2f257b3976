// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"encoding/json"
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

// redfishRounds starts the contenders for Redfish, and lets them take turns.
func redfishRounds(w *crew, cfg SyncConfig, r *Report) error {
	r.Notes = append(r.Notes, "Ferrite and plain TCP ask for power and health with $select; gofish and sushy read the whole system, as their users do. "+
		"The simulators share the cores and limit the rates; CPU, and memory at rest, are those of the contender's process alone.")
	var all []contender
	for _, x := range redfishEntrants(cfg) {
		cfg.say("starting %s", x.name)
		row := r.row(x.name, "")
		switch c, err := x.start(w, cfg, peers{w.ctx, r, cfg.Progress}, row); {
		case err == nil:
			all = append(all, c)
		case x.isPeer():
			peers{w.ctx, r, cfg.Progress}.leaveOut(row, err)
		default:
			return err
		}
	}
	cfg.say("%d rounds of %d contenders", cfg.Rounds, len(all))
	if err := turns(all, cfg.Rounds, cfg.Progress); err != nil {
		return err
	}
	return rest(w.ctx, w)
}

func redfishRatios(r *Report) {
	for _, pair := range [][2]string{
		{redfishEngine, plainName}, {redfishWhole, plainName}, {gofishName, redfishEngine}, {sushyName, redfishEngine}, {redfishEach, redfishEngine},
	} {
		r.compare(r.find(pair[0]), r.find(pair[1]), figCPU)
	}
}

// redfishEntrant is a contender before its start.
type redfishEntrant struct {
	kind
	worker string
	least  int // readings a turn
}

func (x redfishEntrant) isPeer() bool { return slices.Contains(RedfishContenders(), x.worker) }

func redfishEntrants(cfg SyncConfig) (all []redfishEntrant) {
	for _, k := range cfg.kinds(redfishWhole) {
		all = append(all, redfishEntrant{k, "conductor", 10_000})
	}
	if !cfg.runs(partRounds) {
		return all
	}
	all = append(all,
		redfishEntrant{kind{name: redfishEngine}, "engine", 10_000}, redfishEntrant{kind{name: redfishEach}, "engine", 200},
		redfishEntrant{kind{name: plainName}, "tcp", 10_000}, redfishEntrant{kind{name: gofishName}, "gofish", 2000}, redfishEntrant{kind{name: sushyName}, "sushy", 0})
	return slices.DeleteFunc(all, func(x redfishEntrant) bool { return x.isPeer() && !slices.Contains(cfg.Against, x.worker) })
}

// start gives the contender a simulator of its own, which counts its requests and logins.
func (x redfishEntrant) start(w *crew, cfg SyncConfig, p peers, row *Row) (contender, error) {
	port, err := freePort()
	if err != nil {
		return contender{}, err
	}
	s := setup{Kind: "sim", BMCs: cfg.BMCs, Port: port, Redfish: true, Plain: x.worker == "tcp", PerPoll: x.name == redfishEach, Paced: cfg.Paced}
	bmcs, err := w.hire(s)
	if err != nil {
		return contender{}, err
	}
	var h *helper
	switch s.Kind = x.worker; x.worker {
	case "sushy":
		row.Note = "a connection per poll, as Ironic has it"
		return p.enter(peer{row: row, every: 1, fanOut: 1, round: func(int) (sample, error) { return sushy(w.ctx, s) }}), nil
	case "conductor":
		h, err = w.hireSettled(s, x.Heft)
	default:
		h, err = w.hire(s)
	}
	if err == nil {
		_, err = h.ask(request{Do: "round", N: 3, Window: cfg.Window}) // logins, and the first health of each node
	}
	if err != nil {
		return contender{}, err
	}
	h.row = row
	least := min(x.least, cfg.least())
	at := func(window int64) contender {
		return counted(byWorker(row, h, cfg.BMCs, window, least), bmcs, max(1, least/cfg.BMCs)*cfg.BMCs)
	}
	if x.isPeer() {
		return p.inWorker(row, cfg.Window, at), nil
	}
	return at(cfg.Window), nil
}

// rest lets idle goroutines end and buffer pools empty. They grow with --window, and the memory figure is about kept connections.
func rest(ctx context.Context, w *crew) error {
	err := pause(ctx, 6*time.Second)
	for _, h := range w.all {
		if h.row != nil && err == nil {
			_, _ = h.ask(request{Do: "memory"}) // noteMemory finds a worker that has ended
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
		return result, toolError("no result from the package python3-sushy", err, string(out))
	}
	return result, nil
}
