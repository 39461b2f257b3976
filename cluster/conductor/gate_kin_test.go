// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim/agents"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/archive"
)

// These tests aim requests at a machine through other nodes than its own, and look at what the simulated machine has suffered.

func TestASecondNodeDeletesNoVolumeOfAMachineEnrolledAsInUse(t *testing.T) { // H1, F2
	onGateRig(t, 1, nil, func(r *guardRig) {
		const withoutAgent = `,"disable_ramdisk":true`
		r.enroll("marked", 0, "direct")
		volume := `raid.apply_configuration,"args":{"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":100}]}}`
		r.move("marked", "clean", stepsOf("clean", volume)+withoutAgent, "manageable")
		r.markInUse("marked")
		r.runsTenant(0)
		r.enroll("second", 0, "direct")
		undisturbed, changes := r.watchTenant(0), r.redfish.BMC(0).Stats().Mutations

		r.ask(409, "second", "clean", stepsOf("clean", "raid.delete_configuration")+withoutAgent, "marked")
		undisturbed()
		assert.Equal(r.t, changes, r.redfish.BMC(0).Stats().Mutations)

		r.want(200, "PATCH", "nodes/marked", `[{"op":"add","path":"/retired","value":false}]`)
		r.move("second", "clean", stepsOf("clean", "raid.delete_configuration")+withoutAgent, "manageable")
		assert.Contains(r.t, strings.Join(r.redfish.BMC(0).Stats().Log, "\n"), "DELETE", "the same request deletes the volume of a free machine")
	})
}

func TestASecondNodeSendsNoNMIToAMachineEnrolledAsInUse(t *testing.T) { // F2
	onGateRig(t, 1, nil, func(r *guardRig) {
		r.runsTenant(0)
		r.ipmiNode("marked", 0)
		r.markInUse("marked")
		r.ipmiNode("second", 0)
		sent := len(r.bmcs.BMC(0).Commands())

		r.want(409, "PUT", "nodes/second/management/inject_nmi", `{}`, "marked")
		time.Sleep(time.Minute)
		assert.Empty(r.t, r.bmcs.BMC(0).Commands()[sent:])
	})
}

func TestAnAdoptedMachineIsNotCleanedThroughASecondNode(t *testing.T) { // H1, H2
	onGateRig(t, 1, nil, func(r *guardRig) {
		prod := r.adopted(0)
		r.set(prod, "/protected", "true")
		r.ipmiNode("second", 0)
		r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":"52:54:00:00:00:99"}`, r.record("second").UUID))
		undisturbed := r.watchTenant(0)

		r.ask(409, "second", "provide", "", prod)
		undisturbed()

		r.want(202, "PUT", "nodes/"+prod+"/states/power", `{"target":"power off"}`)
		r.runs(0, agents.Off) // its own node still reaches it
	})
}

func TestAFreeNodeWithTheAddressOfAMachineInUseReachesNothing(t *testing.T) { // H1, H2
	onGateRig(t, 2, nil, func(r *guardRig) {
		prod, free := r.adopted(0), r.available(1, "direct")
		r.moveTo(free, 0)
		undisturbed := r.watchTenant(0)

		for range 2 { // before and after its first login there
			r.want(409, "PUT", "nodes/"+free+"/states/power", `{"target":"power off"}`, prod)
			r.ask(409, free, "active", "", prod)
			plan := newJobUser(r.t, r.c).plan(free, "power", "power off", nil)
			assert.Contains(r.t, plan.Groups[0].Refusal, prod)
			undisturbed()
		}
	})
}

func TestAnAllocationPassesOverANodeWhoseMachineIsInUse(t *testing.T) {
	onGateRig(t, 3, nil, func(r *guardRig) {
		r.adopted(0)
		second, free := r.available(1, "direct"), r.available(2, "direct")
		r.set(second, "/resource_class", `"large"`)
		r.set(free, "/resource_class", `"large"`)
		r.moveTo(second, 0)
		u := newJobUser(r.t, r.c)
		allocate := func() *client.Allocation {
			a, err := u.CreateAllocation(r.t.Context(), client.Allocation{ResourceClass: "large", CandidateNodes: []string{second, free}})
			require.NoError(r.t, err)
			time.Sleep(time.Minute)
			a, err = u.GetAllocation(r.t.Context(), a.UUID)
			require.NoError(r.t, err)
			return a
		}

		assert.Equal(r.t, r.record(free).UUID, allocate().NodeUUID)
		assert.Contains(r.t, allocate().LastError, "in use through other nodes")
		r.moveTo(second, 1)
		assert.Equal(r.t, r.record(second).UUID, allocate().NodeUUID)
	})
}

func TestAFlowStopsWhenItsMachineTurnsOutToBeInUse(t *testing.T) { // H1, H2
	onGateRig(t, 1, nil, func(r *guardRig) {
		r.farm.Preinstall(0)
		name := installable(r.t, r.c, r.bmcs, 0)
		r.move(name, "clean", stepsOf("clean", "deploy.hold", "deploy.erase_devices"), "clean hold")
		r.ipmiNode("owner", 0)
		r.markInUse("owner")
		sent := len(r.bmcs.BMC(0).Commands())

		r.ask(202, name, "unhold", "")
		r.settles(name, "clean failed", "owner")
		time.Sleep(10 * time.Minute)
		assert.Equal(r.t, "preinstalled", r.farm.Look(0).Disk.Image)
		assert.Empty(r.t, r.farm.Look(0).Disk.Erased)
		assert.Empty(r.t, r.bmcs.BMC(0).Commands()[sent:])
	})
}

func TestAParentsCleaningSparesAChildThatARestoreHasProtected(t *testing.T) { // L6
	onGateRig(t, 2, func(c *Config) { c.Key = bytes.Repeat([]byte{7}, 32) }, func(r *guardRig) {
		parent, child := installable(r.t, r.c, r.bmcs, 0), r.available(1, "direct")
		r.setParent(child, parent)
		var backup bytes.Buffer
		_, err := r.c.store.Backup(&backup)
		require.NoError(r.t, err)
		stop(r.t, r.c)
		r.bmcs.BMC(0).SetPower(true)
		r.runsTenant(1)
		undisturbed := r.watchTenant(1)

		r.cfg.DataDir = r.t.TempDir()
		_, err = RestoreWith(bytes.NewReader(backup.Bytes()), archive.RestoreConfig{Dir: r.cfg.DataDir, Name: r.cfg.Name, Keys: [][]byte{r.cfg.Key}, Logger: r.cfg.Logger})
		require.NoError(r.t, err)
		r.c = start(r.t, r.cfg)
		time.Sleep(2 * r.cfg.SyncInterval)
		r.settles(child, "available", `"maintenance":true`, "found running")

		r.ask(409, parent, "provide", "", child)
		undisturbed()
		assert.True(r.t, r.bmcs.BMC(0).Power())
	})
}

// twoSystems returns the address of a BMC that has machine 0 as system 1, and machine 1 as system 2. Its manager is that of machine 0.
func (r *guardRig) twoSystems() string {
	const first, second = "/redfish/v1/Systems/1", "/redfish/v1/Systems/2"
	proxyOf := func(i int) *httputil.ReverseProxy {
		target, err := url.Parse(r.redfish.URL(i))
		require.NoError(r.t, err)
		proxy := httputil.NewSingleHostReverseProxy(target)
		proxy.Transport = trustingTransport(r.t)
		return proxy
	}
	own, other := proxyOf(0), proxyOf(1)
	other.ModifyResponse = func(a *http.Response) error {
		defer a.Body.Close()
		body, err := io.ReadAll(a.Body)
		a.Body = io.NopCloser(bytes.NewReader(bytes.ReplaceAll(body, []byte(first), []byte(second))))
		return err
	}
	s := newServer(r.t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if rest, ofSecond := strings.CutPrefix(q.URL.Path, second); ofSecond {
			q.URL.Path = first + rest
			other.ServeHTTP(w, q)
			return
		}
		own.ServeHTTP(w, q)
	}))
	r.t.Cleanup(s.Close)
	return s.URL
}

func TestANeighbourRestartsNoBMCThatWritesFirmware(t *testing.T) { // S17
	onGateRig(t, 2, nil, func(r *guardRig) {
		address, login := r.twoSystems(), r.bmcs.Config()
		for i, name := range []string{"flashed", "neighbour"} {
			r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":%q,"driver":"redfish","deploy_interface":"fake","driver_info":{"redfish_address":%q,`+
				`"redfish_system_id":"/redfish/v1/Systems/%d","redfish_username":%q,"redfish_password":%q,"redfish_auth_type":"basic"}}`,
				name, address, i+1, login.User, login.Password))
			r.move(name, "manage", "", "manageable")
		}
		bmc, u := r.redfish.BMC(0), newJobUser(r.t, r.c)
		wasReset := func() bool { return strings.Contains(strings.Join(bmc.Stats().Log, "\n"), "Manager.Reset") }
		require.NoError(r.t, bmc.SetFault(simredfish.TaskStalls))
		r.ask(202, "flashed", "clean", `,"disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.1")+`]`)
		testwait.Until(r.t, "the flash", bmc.Writing)

		require.ErrorContains(r.t, u.ResetBMC(r.t.Context(), "neighbour", false), "flashed")
		r.want(202, "PUT", "nodes/neighbour/states/power", `{"target":"power on"}`)
		testwait.Until(r.t, "the neighbour's own machine to start", r.bmcs.BMC(1).Power)
		assert.False(r.t, wasReset())

		require.NoError(r.t, bmc.SetFault(""))
		r.settles("flashed", "manageable")
		r.intact(0)
		require.NoError(r.t, u.ResetBMC(r.t.Context(), "neighbour", false))
		testwait.Until(r.t, "the restart of the BMC", wasReset)
	})
}
