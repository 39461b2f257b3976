// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"ferrite/deploy/agent"
)

// sleepStep is a step that takes as long as it is told.
func sleepStep(seconds float64) map[string]any {
	return map[string]any{"step": map[string]any{"interface": "deploy", "step": "example_sleep", "args": map[string]any{"seconds": seconds}}, "node": map[string]any{}, "ports": []any{}}
}

// restart switches machine i off and on, as a conductor does, which forgets its token.
func (r *rig) restart(i int) *agent.Agent {
	r.t.Helper()
	r.fleet.BMC(i).SetPower(false)
	r.api.powerCycled(r.fleet.MAC(i))
	return r.on(i)
}

// TestFaults: each is seen by a conductor as its description says, and one-time faults end with the next start.
func TestFaults(t *testing.T) {
	get := map[string]any{"node": map[string]any{}, "ports": []any{}}
	tries := map[Fault]func(*testing.T, *rig, *agent.Agent){
		NoBMCAddress: func(t *testing.T, r *rig, _ *agent.Agent) {
			if got := (&process{m: &r.machines[0]}).inventory()["inventory"].(map[string]any)["bmc_address"]; got != "0.0.0.0" {
				t.Errorf("the BMC's address is %v", got)
			}
		},
		Dies: func(t *testing.T, r *rig, a *agent.Agent) {
			stepsUntil(t, r, a, func() bool { return r.Look(0).State == Lost })
			if l := r.Look(0); l.Boots != 1 || l.Commands[len(l.Commands)-1].Status != Cut {
				t.Errorf("%+v", l)
			}
			r.tell(r.restart(0), "clean.execute_clean_step", sleepStep(0))
		},
		Hangs: func(t *testing.T, r *rig, a *agent.Agent) {
			stepsUntil(t, r, a, func() bool { return r.Look(0).State == Lost })
			if _, err := a.Commands(t.Context()); !agent.Is(err, agent.Gone) || !r.fleet.BMC(0).Power() {
				t.Errorf("%v, wanted no agent on a machine that is on", err)
			}
			r.tell(r.restart(0), "clean.execute_clean_step", sleepStep(0))
		},
		Reboots: func(t *testing.T, r *rig, a *agent.Agent) {
			stepsUntil(t, r, a, func() bool { return r.Look(0).Boots == 2 })
			if !r.fleet.BMC(0).Power() {
				t.Error("the machine is off")
			}
		},
		Late: func(t *testing.T, r *rig, a *agent.Agent) {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Millisecond)
			defer cancel()
			if _, err := a.Commands(ctx); !errors.Is(err, context.DeadlineExceeded) { // a hundredth of a second at the earliest
				t.Errorf("an answer at once: %v", err)
			}
			r.tell(a, "standby.sync", nil)
		},
		Deaf: func(t *testing.T, r *rig, a *agent.Agent) {
			c, err := a.Tell(t.Context(), "clean.execute_clean_step", sleepStep(1000), nil)
			if err != nil {
				t.Fatal(err)
			}
			r.abandonWait(c.ID, 1)
			r.until(0, "a deaf agent", func(Ledger) bool {
				ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
				defer cancel()
				_, err := a.Commands(ctx)
				return agent.Deaf(err)
			})
		},
		StaysOn: func(t *testing.T, r *rig, a *agent.Agent) {
			c, err := a.Tell(t.Context(), "standby.power_off", nil, nil)
			if err != nil || c.Name != "power_off" {
				t.Fatal(c, err)
			}
			c, err = a.Wait(t.Context(), c.ID)
			if err != nil || !agent.Is(c.Err(), agent.Failed) {
				t.Errorf("%v, %v; wanted a failed command", c.Err(), err)
			}
			r.tell(a, "standby.sync", nil)
		},
		HangsUp: func(t *testing.T, r *rig, a *agent.Agent) {
			if _, err := a.Tell(t.Context(), "standby.sync", nil, nil); err == nil {
				t.Error("the first command got an answer")
			}
			r.tell(a, "standby.sync", nil)
			if begun := r.Stats().Commands; begun != 2 {
				t.Errorf("%d commands have begun, wanted 2", begun)
			}
		},
		Busy: func(t *testing.T, r *rig, a *agent.Agent) {
			if _, err := a.Tell(t.Context(), "standby.sync", nil, nil); !agent.Is(err, agent.Busy) {
				t.Errorf("%v, wanted busy", err)
			}
			r.tell(a, "standby.sync", nil)
		},
		Versions: func(t *testing.T, r *rig, a *agent.Agent) {
			for _, good := range []bool{false, true} {
				o, err := r.tell(a, "clean.get_clean_steps", get).Offer()
				if err != nil {
					t.Fatal(err)
				}
				p := sleepStep(0)
				p["clean_version"] = o.Managers
				c, err := a.Tell(t.Context(), "clean.execute_clean_step", p, nil)
				if err == nil {
					c, err = a.Wait(t.Context(), c.ID)
				}
				if err != nil || agent.Is(c.Err(), agent.Mismatch) == good {
					t.Errorf("%v, %v with versions %v", c.Err(), err, o.Managers)
				}
			}
		},
		Upgraded: func(t *testing.T, r *rig, a *agent.Agent) {
			stepsUntil(t, r, a, func() bool { return r.Look(0).State == Lost })
			if o, err := r.tell(r.restart(0), "clean.get_clean_steps", get).Offer(); err != nil || o.Managers["generic_hardware_manager"] != upgradedManagers {
				t.Errorf("%v with versions %v", err, o.Managers)
			}
		},
		Certificate: func(t *testing.T, r *rig, a *agent.Agent) {
			if _, err := a.Commands(t.Context()); !agent.Is(err, agent.Gone) || !strings.Contains(err.Error(), "another certificate") {
				t.Errorf("%v, wanted another certificate", err)
			}
			r.tell(r.restart(0), "standby.sync", nil)
		},
		Silent: func(_ *testing.T, r *rig, _ *agent.Agent) {
			r.until(0, "a second heartbeat", func(l Ledger) bool { return l.Heartbeats >= 2 })
		},
		Image: func(t *testing.T, r *rig, a *agent.Agent) {
			info := map[string]any{"image_info": map[string]any{"id": "x", "urls": []string{r.api.URL + "/kernel"}, "checksum": "http://x/sums"}}
			c, err := a.Tell(t.Context(), "deploy.execute_deploy_step", deployStep("write_image", info), nil)
			if err == nil {
				c, err = a.Wait(t.Context(), c.ID)
			}
			if err != nil || !agent.Is(c.Err(), agent.Failed) || !strings.Contains(c.Err().Error(), "broke in the middle") {
				t.Errorf("%v, %v", c.Err(), err)
			}
			r.tell(a, "deploy.execute_deploy_step", deployStep("write_image", info))
		},
		Poisoned: func(t *testing.T, r *rig, a *agent.Agent) {
			r.tell(a, "clean.execute_clean_step", sleepStep(0))
			if _, err := a.Commands(t.Context()); !agent.Is(err, agent.Broken) {
				t.Errorf("%v, wanted no proper answer", err)
			}
			r.until(0, "a heartbeat that stays queued", func(l Ledger) bool { return l.Heartbeats > 1 })
			a = r.restart(0)
			r.tell(a, "clean.execute_clean_step", sleepStep(0))
			if said, err := a.Commands(t.Context()); err != nil || len(said.Commands) != 1 {
				t.Errorf("%+v, %v", said, err)
			}
		},
		FixedOrder: func(_ *testing.T, r *rig, _ *agent.Agent) {
			r.fleet.BMC(0).SetBootDevice("disk", true)
			r.restart(0) // into the ramdisk
		},
		Clock: func(t *testing.T, r *rig, a *agent.Agent) {
			first, err := a.Commands(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			second, err := r.restart(0).Commands(t.Context())
			if err != nil || first.Started.Year() != 1970 || !second.Started.After(first.Started) {
				t.Errorf("started at %v, then %v; %v", first.Started, second.Started, err)
			}
		},
	}
	for _, f := range Faults() {
		t.Run(string(f), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newMemoryRig(t, 1, func(c *Config) {
					c.Faults = map[Fault]float64{f: 1}
					if f == Silent {
						c.Speed = 1e4
					}
				})
				if f == Token {
					r.fleet.BMC(0).SetPower(true)
					r.state(0, Lost)
					r.restart(0)
					return
				}
				tries[f](t, r, r.on(0))
			})
		})
	}
}

// abandonWait asks machine 0 with wait=true, which our client never does, and hangs up when that many of the agent's threads are taken.
func (r *rig) abandonWait(id string, taken int) {
	p := r.machines[0].agent
	ctx, cancel := context.WithCancel(r.t.Context())
	q, _ := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+r.Addr()+"/a/0/v1/commands/"+id+"?wait=true&agent_token="+url.QueryEscape(p.token), nil)
	given := make(chan error)
	go func() {
		res, err := r.Farm.client.Do(q)
		if err == nil {
			_ = res.Body.Close()
		}
		given <- err
	}()
	r.until(0, "one more wait", func(Ledger) bool { return len(p.threads) >= taken })
	cancel()
	if err := <-given; !errors.Is(err, context.Canceled) {
		r.t.Error(err)
	}
}

// stepsUntil runs steps until a fault has come, within the three steps that are promised.
func stepsUntil(t *testing.T, r *rig, a *agent.Agent, come func() bool) {
	t.Helper()
	for range 3 {
		c, err := a.Tell(t.Context(), "clean.execute_clean_step", sleepStep(0), nil)
		if err == nil {
			_, err = a.Wait(t.Context(), c.ID)
		}
		if err != nil {
			r.until(0, "the fault", func(Ledger) bool { return come() })
			return
		}
	}
	t.Fatal("the fault did not come")
}

// TestTraps the simulator has the pitfalls of real agents.
func TestTraps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newMemoryRig(t, 1, nil)
		a := r.on(0)
		// Ten abandoned waits block the agent until the command ends.
		c, err := a.Tell(t.Context(), "clean.execute_clean_step", sleepStep(1000), nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range threads {
			r.abandonWait(c.ID, i+1)
		}
		if _, err := a.Commands(t.Context()); err != nil { // answered at the end
			t.Error(err)
		}
		if l := r.Look(0); l.Commands[0].Ended == nil {
			t.Errorf("the agent answers ten threads more than it has: %+v", l.Commands)
		}
		// An image that was not streamed is not written again under the same id.
		for _, url := range []string{"http://192.0.2.1/a/disk.qcow2", "http://192.0.2.1/b/disk.qcow2"} {
			info := map[string]any{"id": "disk.qcow2", "urls": []string{url}, "checksum": "x", "disk_format": "qcow2", "stream_raw_images": true}
			r.tell(a, "deploy.execute_deploy_step", deployStep("write_image", map[string]any{"image_info": info}))
		}
		if d := r.Look(0).Disk; d.Image != "http://192.0.2.1/a/disk.qcow2" {
			t.Errorf("on the disk is %s", d.Image)
		}
		// After finalize_rescue its API is gone, and the machine stays on.
		if _, err := a.Tell(t.Context(), "rescue.finalize_rescue", map[string]any{"rescue_password": "$5$salt$hash", "hashed": true}, nil); err != nil {
			t.Error(err)
		}
		r.state(0, Rescue)
		if _, err := a.Commands(t.Context()); !agent.Is(err, agent.Gone) || !r.fleet.BMC(0).Power() {
			t.Errorf("%v, wanted no agent on a machine that is on", err)
		}
	})
}

// TestFaultsAreSpreadBySeed: the same machines have them each time.
func TestFaultsAreSpreadBySeed(t *testing.T) {
	count := func() (out string) {
		r := newRig(t, 100, func(c *Config) { c.Faults, c.Seed = map[Fault]float64{Dies: 0.1, Late: 0.05}, 7 })
		for i := range 100 {
			out += string(r.Look(i).Fault) + ","
		}
		return out
	}
	a, b := count(), count()
	if a != b || strings.Count(a, "dies") != 10 || strings.Count(a, "late") != 5 {
		t.Errorf("%s, then %s", a, b)
	}
}
