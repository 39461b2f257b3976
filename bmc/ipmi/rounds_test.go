// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"bytes"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

// How often nodes can be read is what the tightest limit allows.
func TestRoundsOfLimits(t *testing.T) {
	cfg := Defaults()
	cfg.Rate, cfg.SubnetRate, cfg.Handshakes = 300, 30, 3
	d := Demand{Interval: 30 * time.Second, Nodes: 900, Subnets: map[string]int{"10.0.0.0/24": 250, "10.0.1.0/24": 100}}
	text := func(r Rounds) string {
		var out []string
		for _, x := range r.rounds {
			out = append(out, strings.TrimSpace(fmt.Sprintf("%s %s %d/%g=%s", x.setting, x.subnet, x.nodes, x.allowed, x.takes)))
		}
		return strings.Join(out, "; ")
	}
	for _, x := range []struct {
		interval time.Duration
		share    int
		want     string
		short    map[string]int
	}{
		{30 * time.Second, 1, "ipmi.subnet_rate 10.0.0.0/24 250/30=8.333333333s; ipmi.subnet_rate 10.0.1.0/24 100/30=3.333333333s; ipmi.rate  900/300=3s", nil},
		{9 * time.Second, 3, "ipmi.subnet_rate 10.0.0.0/24 250/10=25s; ipmi.subnet_rate 10.0.1.0/24 100/10=10s; ipmi.rate  900/100=9s", map[string]int{rateOfSubnet: 2}},
		{8 * time.Second, 3, "ipmi.subnet_rate 10.0.0.0/24 250/10=25s; ipmi.subnet_rate 10.0.1.0/24 100/10=10s; ipmi.rate  900/100=9s", map[string]int{rateOfSubnet: 2, rateOfAll: 1}},
		{4 * time.Minute, 1, "ipmi.subnet_rate 10.0.0.0/24 250/30=8.333333333s; ipmi.subnet_rate 10.0.1.0/24 100/30=3.333333333s; ipmi.rate  900/300=3s", nil},
		{250 * time.Second, 1, "ipmi.handshake_rate  900/3=5m0s; ipmi.subnet_rate 10.0.0.0/24 250/30=8.333333333s; ipmi.subnet_rate 10.0.1.0/24 100/30=3.333333333s; ipmi.rate  900/300=3s", map[string]int{rateOfLogins: 1}},
		{0, 1, "", nil},
	} {
		d.Interval = x.interval
		r := Rounds{x.share, x.interval, rounds(d, cfg, x.share)}
		if got := text(r); got != x.want {
			t.Errorf("every %s, 1/%d: %q, wanted %q", x.interval, x.share, got, x.want)
		}
		if got := r.Short(); !maps.Equal(got, x.short) {
			t.Errorf("every %s, 1/%d: too little of %v, wanted %v", x.interval, x.share, got, x.short)
		}
	}
	cfg.Rate, cfg.SubnetRate, cfg.Handshakes = 0, 0, 0
	if r := (Rounds{1, time.Second, rounds(d, cfg, 1)}); len(r.rounds) != 0 || r.Longest() != 0 {
		t.Errorf("without limits: %+v", r)
	}
}

// A transient shortfall is not logged; a lasting one is logged once.
func TestWhatLastsIsTold(t *testing.T) {
	var s Shortfalls
	for i, x := range []struct {
		takes      time.Duration // of 10 s
		begun, end int
	}{{12, 0, 0}, {8, 0, 0}, {12, 0, 0}, {12, 1, 0}, {13, 0, 0}, {10, 0, 0}, {11, 0, 0}, {9, 0, 1}, {9, 0, 0}, {12, 0, 0}, {12, 1, 0}, {0, 0, 1}} {
		r := Rounds{Share: 1, interval: 10 * time.Second}
		if x.takes > 0 {
			r.rounds = []round{{setting: rateOfSubnet, subnet: "10.0.0.0/24", takes: x.takes * time.Second}}
		}
		if begun, over := s.look(r); len(begun) != x.begun || len(over) != x.end {
			t.Errorf("look %d: %v has begun and %v is over, wanted %d and %d", i+1, begun, over, x.begun, x.end)
		}
	}
}

// logged captures log output.
type logged struct{ bytes.Buffer }

func (l *logged) count(text string) int { return strings.Count(l.String(), text) }

// has reports whether a line holds all words.
func (l *logged) has(words ...string) bool {
	for line := range strings.Lines(l.String()) {
		if !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(line, w) }) {
			return true
		}
	}
	return false
}

// The log names subnets and figures, and only the worst of many subnets.
func TestWhatTheLogSaysOfRates(t *testing.T) {
	told := &logged{}
	log := slog.New(slog.NewTextHandler(told, nil))
	d := Demand{Interval: 2 * time.Second, Nodes: 900, Subnets: map[string]int{}}
	for i := range 9 {
		d.Subnets[fmt.Sprintf("10.0.%d.0/24", i)] = 100 - i
	}
	var s Shortfalls
	for range 3 {
		s.Tell(log, Rounds{3, d.Interval, rounds(d, Defaults(), 3)})
	}
	if !told.has("setting=ipmi.subnet_rate", "of=10.0.0.0/24", "nodes=100", "interval=2s", "needed_per_s=50", "allowed_per_s=16.7", "share=1/3", "read_every=6s") || told.has("of=10.0.5.0/24") {
		t.Errorf("%s", told.String())
	}
	if n, more := told.count("cannot be read every"), told.has("more subnets", "subnets=4"); n != ratesMost || !more {
		t.Errorf("%d subnets were named, and that there are more: %v; wanted %d and true", n, more, ratesMost)
	}
	if s.Tell(log, Rounds{Share: 3, interval: d.Interval}); told.count("can be read every sync_power_state_interval again") != 1 {
		t.Error("it is over, and the log does not say so")
	}
}
