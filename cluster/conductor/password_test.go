// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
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

func (p passwordTrial) store(status int, password string) {
	p.want(status, "PATCH", "nodes/"+p.name, fmt.Sprintf(`[{"op":"add","path":"/driver_info/%s","value":%q}]`, p.field, password))
}

func (p passwordTrial) dropSessions() {
	p.bmc.Reset()
	for i := range p.bmcs.Config().BMCs {
		if p.bmcs.BMC(i) == p.bmc {
			p.redfish.BMC(i).ForgetSessions("")
		}
	}
}

func (p passwordTrial) awaitChange() {
	p.put(202)
	for p.bmc.Account().Changes == 0 {
		time.Sleep(time.Second)
	}
}

// fallsSilentAfterTheChange ends with a BMC that is back, and has the new password.
func (p passwordTrial) fallsSilentAfterTheChange() {
	p.awaitChange()
	p.bmc.SetDead(true)
	p.fails(node.PasswordFailed, "has not answered")
	assert.NotContains(p.t, p.want(200, "GET", "nodes/"+p.name, ""), newPassword)

	p.bmc.SetDead(false)
	p.dropSessions()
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
		p.fails(node.PasswordUnproven, "refused both")
		p.dropSessions() // the power sync would have to log in
		time.Sleep(55 * time.Minute)
		p.put(409, "repeat the command after")
		assert.Equal(p.t, 2, p.bmc.Account().Refused, p.name)
		p.want(200, "GET", "x/problems", "", p.name, "refuses the login")

		p.bmc.SetPassword("by hand")
		p.setFault("")
		p.store(200, "by hand")
		p.succeeds()
	},
	"is silent after the change": func(p passwordTrial) {
		p.fallsSilentAfterTheChange()
		time.Sleep(10 * time.Minute)
		assert.Equal(p.t, newPassword, p.record(p.name).DriverInfo[p.field], p.name)
		p.staysInSync()
	},
	"is being read": func(p passwordTrial) {
		p.setFault(sim.PasswordGarbles)
		p.bmc.SetLatency(3 * time.Second)
		read := make(chan struct{})
		go func() {
			defer close(read)
			p.send("GET", "x/nodes/"+p.name+"/sensors", "")
		}()
		time.Sleep(time.Second)
		p.awaitChange()
		time.Sleep(4 * time.Second)
		p.dropSessions()
		p.fails(node.PasswordUnproven, "refused both")
		<-read
	},
	"is switched off meanwhile": func(p passwordTrial) {
		p.setFault(sim.PasswordDelays)
		p.awaitChange()
		time.Sleep(time.Minute)
		p.want(202, "PUT", "nodes/"+p.name+"/states/power", `{"target":"power off"}`)
		time.Sleep(4 * time.Minute)
		p.dropSessions()
		p.staysInSync()
		assert.Equal(p.t, newPassword, p.record(p.name).DriverInfo[p.field], p.name)
	},
	"has a third password": func(p passwordTrial) {
		p.bmc.SetPassword("by hand")
		p.store(200, "typo")
		assert.Contains(p.t, p.record(p.name).LastError, "could lock the account", p.name)
		time.Sleep(20 * time.Minute)
		require.True(p.t, p.record(p.name).Maintenance, p.name)
		p.store(200, "by hand")
		time.Sleep(30 * time.Second)
		assert.False(p.t, p.record(p.name).Maintenance, p.name)
	},
	"typos": func(p passwordTrial) {
		for range 3 {
			p.store(400, "typo")
		}
		p.bmc.SetPassword("by hand")
		p.store(200, "by hand")
		p.staysInSync()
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
		r.cfg.Health.Interval = 15 * time.Minute
		r.c = start(t, r.cfg)
		r.bmcs = simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 2 * len(passwordCases) })
		r.redfish = simtest.Redfish(t, r.bmcs, "")

		scenarios := map[string]func(flowRig){}
		for what, play := range passwordCases {
			for _, driver := range []string{"ipmi", "redfish"} {
				i := len(scenarios)
				p := passwordTrial{r, strings.ReplaceAll(what, " ", "-") + "-" + driver, driver + "_password", r.bmcs.BMC(i)}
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

// enrolled makes a node of a simulated BMC that is not verified. info changes its driver_info.
func enrolled(r *guardRig, i int, driver string, info map[string]any) passwordTrial {
	p := passwordTrial{r, fmt.Sprint(driver, i), driver + "_password", r.bmcs.BMC(i)}
	all := r.redfish.DriverInfo(i)
	if driver == "ipmi" {
		all = ipmiInfo(r, i)
	}
	maps.Copy(all, info)
	body, _ := json.Marshal(map[string]any{"name": p.name, "driver": driver, "driver_info": all})
	r.want(201, "POST", "nodes", string(body))
	return p
}

func ipmiInfo(r *guardRig, i int) map[string]any {
	at := r.bmcs.Addr(i)
	return map[string]any{"ipmi_address": at.Addr().String(), "ipmi_port": at.Port(), "ipmi_username": "admin", "ipmi_password": "password"}
}

func (p passwordTrial) verify(state string) {
	p.ask(202, p.name, "manage", "")
	p.settles(p.name, state)
}

func withPasswordRig(t *testing.T, change func(*sim.Config), play func(*guardRig)) {
	slow.Test(t, "it runs a whole conductor")
	onFakeClock(t, func(t *testing.T) {
		r := &guardRig{flowRig: flowRig{t: t}, cfg: settings(t)}
		r.cfg.Health.Interval = 15 * time.Minute
		r.c = start(t, r.cfg)
		r.bmcs = simtest.Fleet(t, change)
		r.redfish = simtest.Redfish(t, r.bmcs, "")
		play(r)
	})
}

func TestAChangeCountsTheRefusalOfAVerification(t *testing.T) { // S28
	withPasswordRig(t, func(c *sim.Config) { c.BMCs = 2 }, func(r *guardRig) {
		for i, driver := range []string{"ipmi", "redfish"} {
			p := enrolled(r, i, driver, nil)
			p.bmc.SetPassword("not the sheet's")
			p.verify("enroll")
			p.fails(node.PasswordFailed, "refused two logins")
			assert.Equal(r.t, 2, p.bmc.Account().MostRefused)

			p.store(200, "not the sheet's")
			p.succeeds()
		}
	})
}

func TestARefusedVerificationLeadsToTheKeptPassword(t *testing.T) { // S26
	withPasswordRig(t, nil, func(r *guardRig) {
		p := enrolled(r, 0, "ipmi", nil)
		p.fallsSilentAfterTheChange()
		p.verify("enroll")
		assert.Contains(r.t, p.record(p.name).LastError, "unfinished change")
		time.Sleep(100 * time.Second)
		p.verify("manageable")
	})
}

func TestAServersFailuresAreWaitedOut(t *testing.T) {
	withPasswordRig(t, nil, func(r *guardRig) {
		p := enrolled(r, 0, "redfish", nil)
		var failsTill time.Time
		r.redfish.BMC(0).SetMishaps(func(method, _ string) simredfish.Mishap {
			if method == "PATCH" {
				failsTill = time.Now().Add(2 * time.Minute)
			} else if time.Now().Before(failsTill) {
				return simredfish.ServerError
			}
			return ""
		})
		p.succeeds()
		assert.Zero(r.t, p.bmc.Account().Refused)
	})
}

func TestAnExpiredPasswordIsNotConfirmed(t *testing.T) {
	withPasswordRig(t, nil, func(r *guardRig) {
		p := enrolled(r, 0, "redfish", nil)
		p.verify("manageable")
		p.succeeds()
		p.bmc.SetForcedChange(true)
		time.Sleep(10 * time.Minute)
		r.want(200, "GET", "x/problems", "", "demands a new password")
		assert.Contains(r.t, p.change().LastError, "with a new key")
	})
}

func TestAVerificationThatMeetsADemandAdvisesANewPassword(t *testing.T) {
	withPasswordRig(t, nil, func(r *guardRig) {
		p := enrolled(r, 0, "redfish", nil)
		advice := "x/advice?verb=provision&target=manage&node=" + p.name
		p.bmc.SetForcedChange(true)
		p.verify("enroll")
		r.want(200, "GET", advice, "", "ferrite node bmc-password NODES")

		p.succeeds()
		p.bmc.SetPassword("another")
		p.dropSessions()
		p.verify("enroll")
		r.want(200, "GET", advice, "", "ferrite node set NODES")
	})
}

func TestTheCopyOfALoginChangesOnlyAfterItsOwnProof(t *testing.T) {
	withPasswordRig(t, func(c *sim.Config) { c.BMCs = 3 }, func(r *guardRig) {
		same := enrolled(r, 0, "redfish", ipmiInfo(r, 0))
		same.succeeds()
		assert.Equal(r.t, newPassword, r.record(same.name).DriverInfo["ipmi_password"])

		apart := enrolled(r, 1, "redfish", ipmiInfo(r, 2))
		apart.succeeds()
		assert.Equal(r.t, "password", r.record(apart.name).DriverInfo["ipmi_password"])
		r.want(200, "GET", "nodes/"+apart.name+"/history", "", "ipmi_password stays as it was")
	})
}

func TestNoPasswordIsChangedWhereAnotherNodesMachineAnswers(t *testing.T) {
	withPasswordRig(t, func(c *sim.Config) { c.BMCs = 2 }, func(r *guardRig) {
		first := enrolled(r, 0, "ipmi", nil)
		first.verify("manageable")
		r.want(202, "PUT", "nodes/"+first.name+"/maintenance", "{}")
		second := enrolled(r, 1, "ipmi", nil)
		r.bmcs.ExchangeAddresses(0, 1) // the first one's lease moves to where the sheet expects a new machine

		second.fails(node.PasswordFailed, "No password was changed")
		assert.Zero(r.t, first.bmc.Account().Changes)
	})
}

func TestLostPacketsCostNoPassword(t *testing.T) {
	const machines = 100
	withPasswordRig(t, func(c *sim.Config) { c.BMCs, c.Loss = machines, 0.05 }, func(r *guardRig) {
		scenarios := map[string]func(flowRig){}
		for i := range machines {
			scenarios[fmt.Sprint(i)] = func(flowRig) {
				p := enrolled(r, i, "ipmi", nil)
				if p.change().LastError != "" { // three lost copies in a row pause a first login
					p.succeeds()
				}
				assert.Equal(r.t, newPassword, r.record(p.name).DriverInfo[p.field], p.name)
				assert.LessOrEqual(r.t, p.bmc.Account().MostRefused, node.MaxRefusals, p.name)
			}
		}
		r.together(scenarios)
	})
}
