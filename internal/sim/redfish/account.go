// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"slices"
	"strings"
)

const (
	accounts       = root + "/AccountService/Accounts"
	otherAccount   = accounts + "/1"
	ownAccount     = accounts + "/2"
	dellAttributes = root + "/Managers/iDRAC.Embedded.1/Oem/Dell/DellAttributes/iDRAC.Embedded.1"
)

// Dell's scripts do not show the status of this answer.
var dellDemand = failure(http.StatusForbidden, "IDRAC.2.9.SWC1908", "The default password must be changed first.")

func (v *vendor) accountRoutes(r routes) {
	r.static(root+"/AccountService", object{"Accounts": link(accounts)})
	r.static(accounts, collection(otherAccount, ownAccount))
	r.static(otherAccount, object{"UserName": "somebody-else"})
	r.get(ownAccount, func(c *call) answer {
		return found(object{"UserName": c.s.fleet.Config().User, "Password": nil, "PasswordChangeRequired": c.machine.Account().ForcedChange})
	})
	r.patch(ownAccount, func(c *call) answer { return c.changePassword(c.body, "Password") })
	if v.jobService {
		r.patch(dellAttributes, func(c *call) answer {
			sent, _ := c.body["Attributes"].(object)
			return c.changePassword(sent, "Users.2.Password")
		})
	}
}

// changePassword ends the account's other sessions, as bmcweb does. Dell ends the caller's too.
func (c *call) changePassword(sent object, key string) answer {
	password := text(sent, key)
	if len(sent) != 1 || !c.machine.ChangePassword(password) {
		return failure(http.StatusBadRequest, "Base.1.8.PropertyValueFormatError", "The value "+password+" has a wrong format.", password, key)
	}
	c.sessions = slices.DeleteFunc(c.sessions, func(s *session) bool { return c.jobService || s.token != c.r.Header.Get("X-Auth-Token") })
	return done
}

// forcesAsDell reports whether the BMC demands a change in the way that Dell has for its default user.
func (c *call) forcesAsDell() bool {
	return c.jobService && c.s.fleet.Config().User == "root" && c.machine.Account().ForcedChange
}

// demand returns the refusal of an authenticated request while the password must be changed.
func (c *call) demand() (_ answer, refuses bool) {
	if c.forcesAsDell() {
		return dellDemand, c.path != dellAttributes
	}
	endsSession := c.r.Method == http.MethodDelete && strings.HasPrefix(c.path, sessions)
	if !c.machine.Account().ForcedChange || c.path == ownAccount || endsSession {
		return answer{}, false
	}
	return failure(http.StatusForbidden, "Base.1.19.PasswordChangeRequired", "The password must be changed first.", ownAccount), true
}
