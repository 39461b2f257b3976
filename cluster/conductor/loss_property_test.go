// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// dice draws machines and requests. A machine lives on from request to request, so nothing is shrunk; its number is the seed.
type dice struct{ *rand.Rand }

func pick[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

// drives may share a model, a size or a serial number, or have no serial number. The name of one may begin that of another.
func (d dice) drives() []agents.Drive {
	names := []string{"/dev/sda", "/dev/sdaa", "/dev/sdb", "/dev/nvme0n1", "/dev/nvme0n10", "/dev/mmcblk0"}
	drives := make([]agents.Drive, 2+d.IntN(4))
	for k, at := range d.Perm(len(names))[:len(drives)] {
		own := fmt.Sprint("S", k)
		drives[k] = agents.Drive{
			Name: names[at], Model: pick(d, "Boot", "Data", "Volume"), Size: pick[int64](d, 2<<30, 100<<30, 447<<30, 3840755982336),
			Serial: pick(d, own, own, "CTRL", ""), WWN: pick(d, "", fmt.Sprint("0x500", k)), Transport: pick(d, "sata", "usb"), Partitions: pick(d, 0, 1, 2, 11),
		}
	}
	return drives
}

// hint mostly describes one of the drives.
func (d dice) hint(drives []agents.Drive) string {
	of := pick(d, drives...)
	return pick(d,
		fmt.Sprintf(`{"name":%q}`, of.Name), fmt.Sprintf(`{"model":%q}`, of.Model), fmt.Sprintf(`{"size":%d}`, of.Size>>30), `{"size":">= 400"}`,
		fmt.Sprintf(`{"serial":"S%d"}`, d.IntN(len(drives))), `{"serial":"CTRL"}`, fmt.Sprintf(`{"wwn":"0x500%d"}`, d.IntN(len(drives))),
		fmt.Sprintf(`{"name":%q,"model":%q}`, of.Name, of.Model))
}

func (d dice) properties(drives []agents.Drive) string {
	skip := make([]string, pick(d, 0, 1, 1, 2))
	for k := range skip {
		skip[k] = d.hint(drives)
	}
	return fmt.Sprintf(`{"root_device":%s,"skip_block_devices":[%s]}`, pick(d, "{}", "{}", d.hint(drives)), strings.Join(skip, ","))
}

// request returns a target that a state allows, and the request's further members.
func (d dice) request(state string) (target, more string) {
	erase := pick(d, "deploy.erase_devices_metadata", "deploy.erase_devices", "deploy.erase_devices_express")
	step := pick(d, erase, erase, "deploy.burnin_disk", "deploy.burnin_cpu")
	target = pick(d, map[string][]string{
		"manageable": {"provide", "provide", "clean"}, "available": {"active"}, "active": {"rebuild", "deleted", "deleted", "service"},
		"clean failed": {"manage"}, "deploy failed": {"active", "deleted"},
	}[state]...)
	switch target {
	case "clean":
		more = stepsOf("clean", pick(d, step, step, "raid.create_configuration"))
	case "service":
		more = stepsOf("service", "deploy.burnin_cpu")
	case "active", "rebuild":
		more = pick(d, "", "", stepsOf("deploy", `deploy.erase_devices_metadata,"args":{},"priority":90`))
	}
	return target, more
}

func TestTheDisksThatChangeAreThoseOfThePlan(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		const machines, requests = 24, 6
		r := newFlowRig(t, machines, func(c *Config) { c.IPMI.MinCommandInterval = 0 })
		var seen sync.Map
		walks := map[string]func(flowRig){}
		for i := range machines {
			walks[fmt.Sprint("seed ", i)] = func(r flowRig) {
				d := dice{rand.New(rand.NewPCG(38, uint64(i)))}
				drives := d.drives()
				name, state := r.inspected(i, drives), "manageable"
				r.set(name, "/raid_interface", `"agent"`)
				r.want(204, "PUT", "nodes/"+name+"/states/raid", fmt.Sprintf(
					`{"logical_disks":[{"size_gb":"MAX","raid_level":"1","controller":"software","physical_disks":[{"name":%q},{"name":%q}]}]}`, drives[0].Name, drives[1].Name))
				for range requests {
					properties := d.properties(drives)
					r.set(name, "/properties", properties)
					r.set(name, "/automated_clean", pick(d, "true", "true", "true", "false"))
					r.set(name, "/driver_info/allow_unmatched_skip_block_devices", pick(d, "true", "false"))
					r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
					r.farm.SetDrives(i, drives)
					target, more := d.request(state)
					r.t.Logf("%s%s with %s on %+v", target, more, properties, drives)
					for _, outcome := range r.followsPlan(i, name, target, more) {
						seen.Store(target+" "+outcome, true)
					}
					state = field(r.want(200, "GET", "nodes/"+name, ""), "provision_state")
				}
			}
		}
		r.together(walks)
		for _, outcome := range []string{
			"provide erased", "provide spared", "provide refused", "clean erased", "clean spared", "clean refused",
			"active written", "active erased", "active spared", "rebuild written", "deleted erased", "deleted spared",
		} {
			_, drawn := seen.Load(outcome)
			require.True(t, drawn, "no request had the outcome %q", outcome)
		}
	})
}

// followsPlan sends a request, and compares what happens to the disks of machine i with the plan. It returns the fates, or "refused".
func (r flowRig) followsPlan(i int, name, target, more string) []string {
	var args map[string]any
	require.NoError(r.t, json.Unmarshal([]byte("{"+strings.TrimPrefix(more, ",")+"}"), &args))
	g := newJobUser(r.t, r.c).plan(name, "provision", target, args).Groups[0]
	status, text := r.send("PUT", "nodes/"+name+"/states/provision", fmt.Sprintf(`{"target":%q%s}`, target, more))
	if status != http.StatusAccepted {
		warned := slices.ContainsFunc(g.Warnings, func(w string) bool { return strings.Contains(w, "probably be refused") })
		require.True(r.t, g.Refusal != "" || warned || g.ErasesUnknownDisks, "%d %s, but the plan is %+v", status, text, g)
		return []string{"refused"}
	}
	require.Empty(r.t, g.Refusal)
	testwait.Until(r.t, name+" to rest", func() bool {
		n := r.want(200, "GET", "nodes/"+name, "")
		state := field(n, "provision_state")
		return field(n, "reservation") == "" && (field(n, "target_provision_state") == "" || strings.HasSuffix(state, "failed"))
	})
	planned, happened := map[string]string{}, map[string]string{}
	for _, d := range r.farm.Look(i).Drives {
		planned[d.Name], happened[d.Name] = client.DiskSpared, client.DiskSpared
		if slices.Contains(d.Changes, "write_image") {
			happened[d.Name] = client.DiskWritten
		} else if len(d.Changes) > 0 {
			happened[d.Name] = client.DiskErased
		}
	}
	for _, d := range g.Disks {
		if planned[d.Name] = d.Fate; d.Fate == client.DiskAtRisk || g.ErasesUnknownDisks && happened[d.Name] == client.DiskWritten {
			happened[d.Name] = d.Fate // the plan has said that it does not know
		}
	}
	require.Equal(r.t, planned, happened, "%+v", g)
	if len(g.Disks) == 0 {
		return nil
	}
	return slices.Collect(maps.Values(planned))
}
