// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
)

// warnings returns those of a node's plan, one a line.
func (r flowRig) warnings(name, verb, target string) string {
	g := newJobUser(r.t, r.c).plan(name, verb, target, nil).Groups[0]
	require.Empty(r.t, g.Refusal)
	return strings.Join(g.Warnings, "\n")
}

func TestAPlanSaysThatItsBMCProvesNothing(t *testing.T) { // I1
	const machines = 5
	onIdentityRig(t, machines, "ipmi redfish", func(r identityRig) {
		same := uuid.MustParse("8a95d198-7f46-11e5-bf8b-08002704d48e")
		for i, guid := range []uuid.UUID{uuid.NewMD5(same, nil), uuid.Nil, same, same, same} {
			r.bmcs.BMC(i).SetGUID(guid)
			r.add(fmt.Sprint("m", i), i)
		}
		r.rounds(2)
		for i := range machines {
			want := ""
			if i > 0 && r.protocol == "ipmi" { // Redfish also compares the serial number
				want = "The machine is unconfirmed: its BMC has reported no usable identity."
			}
			assert.Equal(r.t, want, r.warnings(fmt.Sprint("m", i), "power", "power off"), i)
		}
	})
}

func TestAPlanWarnsOfOtherMachines(t *testing.T) { // D1, D4
	slow.Costly(t)
	onDisks(t, map[string]func(flowRig, int){
		"a sound machine with a volume of its own": func(r flowRig, i int) {
			own, other := sanDrive("sdb", "0x7001"), sanDrive("sdb", "0x7002")
			other.Serial = own.Serial // some storage systems give theirs to all volumes
			r.adopted(i+1, localDrive("sda", "PROD", 480), other)
			name := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), own})
			require.Empty(r.t, r.warnings(name, "provision", "provide"))
			r.moveChanges(i, "provide", "available", []string{own.Serial, "OS"})
		},
		"a volume of a node in use": func(r flowRig, i int) {
			prod := r.adopted(i+1, localDrive("sda", "PROD", 480), sanDrive("sdb", "0x7003"))
			free := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), sanDrive("sdc", "0x7003")})
			require.Contains(r.t, r.warnings(free, "provision", "provide"), "/dev/sdc also belongs to node "+prod+", which is in use")
			r.set(prod, "/owner", `"red"`)
			require.Contains(r.t, r.warnings(free, "provision", "provide"), prod)
			r.set(free, "/owner", `"blue"`)
			require.Empty(r.t, r.warnings(free, "provision", "provide")) // A6
			r.set(free, "/owner", `"red"`)
			require.Contains(r.t, r.warnings(free, "provision", "provide"), prod)
			r.set(free, "/properties/skip_block_devices", `[{"wwn":"0x7003"}]`)
			require.Empty(r.t, r.warnings(free, "provision", "provide"))
		},
		"no GUID": func(r flowRig, i int) {
			r.bmcs.BMC(i).SetGUID(uuid.Nil)
			name := installable(r.t, r.c, r.bmcs, i)
			time.Sleep(2 * time.Minute)
			require.Contains(r.t, r.warnings(name, "provision", "provide"), "unconfirmed: neither its BMC nor an agent")
			r.set(name, "/inspect_interface", `"agent"`)
			r.move(name, "inspect", "", "manageable")
			require.Empty(r.t, r.warnings(name, "provision", "provide"))
		},
		"no port has pxe_enabled": func(r flowRig, i int) {
			name := r.inspected(i, ownDisk(i))
			port := regexp.MustCompile(`[0-9a-f-]{36}`).FindString(r.want(200, "GET", "ports?address="+r.bmcs.MAC(i), ""))
			r.want(200, "PATCH", "ports/"+port, `[{"op":"add","path":"/pxe_enabled","value":false}]`)
			require.Contains(r.t, r.warnings(name, "provision", "provide"), "No port has pxe_enabled")
		},
	})
}
