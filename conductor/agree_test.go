// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"

	"ferrite/cluster"
	"ferrite/cluster/clustertest"
	"ferrite/conductor/agreement"
	"ferrite/internal/slow"
	"ferrite/internal/testwait"
	"ferrite/persistence"
)

// Below cluster version 3, three conductors are stopped and started with other hardware types: they agree on them. One that is started with
// the old ones then is refused, as one with the new ones was while the others ran with the old ones.
func TestAllAreStartedWithOtherSettings(t *testing.T) { // L4
	slow.Test(t, "it waits for real conductors")
	network := clustertest.NewNetwork()
	var join []string
	for i := range 3 {
		ln, err := net.Listen("tcp", fmt.Sprintf("127.81.0.%d:0", i+1)) // on 127.0.0.1 another listener could take the port between two starts
		if err != nil {
			t.Fatal(err)
		}
		join = append(join, ln.Addr().String())
		_ = ln.Close()
	}
	cfgs := make([]Config, 3)
	for i := range cfgs {
		cfgs[i] = oneOf(t, network, fmt.Sprint("c", i+1), join...)
		cfgs[i].Cluster.Gossip, cfgs[i].Cluster.Expect = join[i], 3
		cfgs[i].Bounds.KeepOldFormats = true
	}
	all := func() (cs [3]*Conductor) {
		t.Helper()
		errs := make(chan error, 3)
		ctx, cancel := context.WithTimeout(context.Background(), 2*testTime) // if one fails, the others wait for it
		defer cancel()
		for i, cfg := range cfgs {
			go func() {
				var err error
				cs[i], err = Start(ctx, cfg)
				errs <- err
			}()
		}
		for range cfgs {
			if err := <-errs; err != nil {
				t.Error(err)
			}
		}
		for _, c := range cs {
			if c != nil {
				t.Cleanup(func() { stop(t, c) })
			}
		}
		if t.Failed() {
			t.FailNow()
		}
		return cs
	}
	alone := func(cfg Config, want string) {
		t.Helper()
		if c, err := Start(context.Background(), cfg); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "stop all, and start all") {
			t.Errorf("%v, %v, wanted %q", c, err, want)
		}
	}
	cs := all()
	testwait.Until(t, "all vote", func() bool { _, voter, _ := cs[2].store.Role(); return voter })
	old := cfgs[2]
	for i := range cfgs {
		cfgs[i].Policy.HardwareTypes = slices.DeleteFunc(slices.Clone(cfgs[i].Policy.HardwareTypes), func(h string) bool { return h == "ipmi" })
	}
	stop(t, cs[2])
	alone(cfgs[2], "enabled_hardware_types is fake-hardware,ipmi there and fake-hardware here")
	stop(t, cs[1])
	stop(t, cs[0])
	cs = all()
	for _, c := range cs {
		if code, text := ask(t, c, "GET", "/v1/drivers", ""); code != 200 || strings.Contains(text, "ipmi") || !strings.Contains(text, "fake-hardware") {
			t.Errorf("%s: %d %s", c.cfg.Name, code, text)
		}
	}
	stop(t, cs[2])
	alone(old, "enabled_hardware_types is fake-hardware there and fake-hardware,ipmi here")
}

// During a rolling upgrade the log holds the settings in another version's encoding. A conductor joins if they mean the same; if not,
// the error names the setting that differs and the members that run another version.
func TestSettingsInTheWordsOfAnotherVersion(t *testing.T) { // L4
	slow.Test(t, "it waits for real conductors")
	cs := several(t, 1, func(_ int, c *Config) { c.Version, c.Bounds.KeepOldFormats = "0.1.0", true })
	first := cs[0]
	key := agreement.Key
	write := func(text string) {
		t.Helper()
		r, _ := first.store.Get(key)
		if _, err := first.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: r.Rev}}, Put: []persistence.Put{{Key: key, Value: []byte(text)}}}); err != nil {
			t.Fatal(err)
		}
	}
	r, _ := first.store.Get(key)
	same := strings.Replace(string(r.Value.([]byte)), "{", `{"Format":"bare",`, 1)
	write(same)
	if err := first.membership.Update(func(m *cluster.Member) { m.Settings = "0123" }); err != nil {
		t.Fatal(err)
	}
	network := clustertest.NewNetwork()
	second := oneOf(t, network, "c2", first.membership.Addr())
	second.Version = "0.2.0"
	stop(t, start(t, second))
	if r, _ := first.store.Get(key); string(r.Value.([]byte)) != same {
		t.Errorf("the words of the older version are gone while it uses them: %s", r.Value)
	}
	write(strings.Replace(same, `"power":[`, `"power":["other",`, 1))
	third := oneOf(t, network, "c3", first.membership.Addr())
	third.Version = "0.2.0"
	c, err := Start(t.Context(), third)
	if err == nil {
		stop(t, c)
	}
	for _, want := range []string{"enabled_power_interfaces is other,", "c1: version 0.1.0, this one: 0.2.0"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("wanted %q, found %v", want, err)
		}
	}
}
