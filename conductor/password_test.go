// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/slow"
	"ferrite/node"
	"ferrite/sim"
	"ferrite/sim/simtest"
)

const (
	newPassword     = "Kq7mW4-zT9xH2bR"
	passwordRequest = `{"password":"` + newPassword + `","key":"2027a"}`
)

// passwordTrial is a manageable node with a simulated BMC.
type passwordTrial struct {
	*guardRig
	name, field string
	bmc         *sim.BMC
}

func (p passwordTrial) put(status int, parts ...string) {
	p.want(status, "PUT", "x/nodes/"+p.name+"/bmc-password", passwordRequest, parts...)
}

// change asks for the new password, and returns the record at the end.
func (p passwordTrial) change() *node.Node {
	p.put(202)
	for p.record(p.name).ChangesPassword() {
		time.Sleep(time.Second)
	}
	n := p.record(p.name)
	assert.NotContains(p.t, n.LastError, newPassword)
	return n
}

func (p passwordTrial) succeeds() {
	n := p.change()
	assert.Empty(p.t, n.LastError, p.name)
	assert.Equal(p.t, newPassword, n.DriverInfo[p.field], p.name)
	assert.Equal(p.t, newPassword, p.bmc.Account().Password, p.name)
	assert.Equal(p.t, "2027a", n.PasswordKey(), p.name)
}

func (p passwordTrial) fails(outcome, text string) {
	n := p.change()
	assert.Contains(p.t, n.LastError, text, p.name)
	assert.Equal(p.t, outcome, n.DriverInternalInfo[node.PasswordChangeKey], p.name)
	assert.Equal(p.t, "password", n.DriverInfo[p.field], p.name)
}

// staysInSync lets the power sync run.
func (p passwordTrial) staysInSync() {
	time.Sleep(10 * time.Minute)
	n := p.record(p.name)
	assert.False(p.t, n.Maintenance, p.name)
	assert.Zero(p.t, n.SyncFails, p.name)
	assert.Nil(p.t, n.Refused, p.name)
}

func (p passwordTrial) setFault(f sim.PasswordFault) { require.NoError(p.t, p.bmc.SetPasswordFault(f)) }

var passwordCases = map[string]func(p passwordTrial){
	"prompt": func(p passwordTrial) {
		p.put(202)
		p.want(409, "GET", "x/nodes/"+p.name+"/sensors", "", "new password")
		p.succeeds() // it joins the first request
		p.succeeds()
		assert.Equal(p.t, 1, p.bmc.Account().Changes)
		assert.Zero(p.t, p.bmc.Account().Refused)
		p.want(200, "GET", "x/fleet?fields=name&selector=bmc_password_key%3D2027a", "", p.name)
		p.staysInSync()
	},
	"refuses": func(p passwordTrial) {
		p.setFault(sim.PasswordRefuses)
		p.fails(node.PasswordFailed, "the old one still works")
		p.staysInSync()
	},
	"ignores": func(p passwordTrial) {
		p.setFault(sim.PasswordIgnores)
		p.fails(node.PasswordFailed, "within five minutes")
		p.staysInSync()
	},
	"delays": func(p passwordTrial) {
		p.setFault(sim.PasswordDelays)
		p.succeeds()
		p.staysInSync()
	},
	"misreports": func(p passwordTrial) {
		p.setFault(sim.PasswordMisreports)
		p.succeeds()
	},
	"garbles": func(p passwordTrial) {
		p.setFault(sim.PasswordGarbles)
		p.fails(node.PasswordUnproven, "neither")
		p.bmc.RestartController() // the power sync would have to log in
		time.Sleep(55 * time.Minute)
		p.put(409, "repeat the command after")
		p.want(409, "GET", "x/nodes/"+p.name+"/sensors", "", "is not read until")
		p.want(409, "GET", "nodes/"+p.name+"/management/boot_device", "", "is not read until")
		assert.Equal(p.t, 2, p.bmc.Account().Refused, p.name)

		p.bmc.SetPassword("password")
		p.setFault("")
		time.Sleep(6 * time.Minute)
		p.succeeds()
	},
	"restored": func(p passwordTrial) {
		p.bmc.SetPassword(newPassword)
		p.succeeds()
		assert.Zero(p.t, p.bmc.Account().Changes)
		p.staysInSync()
	},
	"dead": func(p passwordTrial) {
		p.bmc.SetDead(true)
		p.fails(node.PasswordFailed, "no change was sent")
		p.bmc.SetDead(false)
		p.succeeds()
	},
}

// S26, with the real drivers and the real pauses.
func TestPasswordsAreChangedWithoutALockout(t *testing.T) {
	slow.Test(t, "it runs a whole conductor")
	onFakeClock(t, func(t *testing.T) {
		r := &guardRig{flowRig: flowRig{t: t}, cfg: settings(t)}
		r.c = start(t, r.cfg)
		r.bmcs = simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 2 * len(passwordCases) })
		r.redfish = simtest.Redfish(t, r.bmcs, "")

		scenarios := map[string]func(flowRig){}
		for what, play := range passwordCases {
			for _, driver := range []string{"ipmi", "redfish"} {
				i := len(scenarios)
				p := passwordTrial{r, what + "-" + driver, driver + "_password", r.bmcs.BMC(i)}
				body := simulatedNode(r.bmcs, i, p.name, "")
				if driver == "redfish" {
					info, _ := json.Marshal(r.redfish.DriverInfo(i))
					body = fmt.Sprintf(`{"name":%q,"driver":"redfish","driver_info":%s}`, p.name, info)
				}
				scenarios[p.name] = func(flowRig) {
					r.want(201, "POST", "nodes", body)
					r.ask(202, p.name, "manage", "")
					r.settles(p.name, "manageable")
					time.Sleep(time.Minute) // the power sync has a session
					play(p)
					assert.LessOrEqual(t, p.bmc.Account().MostRefused, 2, p.name)
					assert.False(t, p.bmc.Power(), p.name)
				}
			}
		}
		r.together(scenarios)

		r.want(201, "POST", "nodes", simulatedNode(r.bmcs, 0, "twin", ""))
		time.Sleep(time.Second)
		r.want(409, "PUT", "x/nodes/twin/bmc-password", passwordRequest, "also serves node")
		r.want(201, "POST", "nodes", `{"name":"fake","driver":"fake-hardware"}`)
		r.want(400, "PUT", "x/nodes/fake/bmc-password", passwordRequest, "cannot change the password")
	})
}
