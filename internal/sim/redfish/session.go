// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"crypto/rand"
	"net/http"
	"slices"
	"time"
)

const (
	sessions    = root + "/SessionService/Sessions"
	maxSessions = 8
)

type session struct {
	token    string
	resource object
	used     time.Time
}

func (v *vendor) sessionRoutes(r routes) {
	r.static(root+"/SessionService", object{"ServiceEnabled": true, "SessionTimeout": v.sessionTimeout.Seconds(), "Sessions": link(sessions)})
	r.list(sessions, func(c *call) (all []object) {
		for _, s := range c.sessions {
			all = append(all, s.resource)
		}
		return all
	})
	r.post(sessions, (*call).login)
	r.add(http.MethodDelete, sessions+"/*", func(c *call) answer {
		i := slices.IndexFunc(c.sessions, func(s *session) bool { return c.named(s.resource) })
		if i < 0 {
			return notFound
		}
		c.sessions = slices.Delete(c.sessions, i, i+1)
		return done
	})
}

func (b *BMC) expireSessions() {
	b.sessions = slices.DeleteFunc(b.sessions, func(s *session) bool { return time.Since(s.used) > b.sessionTimeout })
}

func (c *call) accepts(user, password string) bool {
	accepted := user == c.s.fleet.Config().User && password == c.machine.Condition().Password && time.Now().After(c.lockedTill)
	c.machine.CountLogin(accepted)
	if accepted {
		c.badLogins = 0
		return true
	}
	c.stats.RefusedLogins++
	if c.badLogins++; c.fault == Lockout && c.badLogins >= 3 {
		c.lockedTill = time.Now().Add(time.Minute)
	}
	if c.fault == DelaysLogins {
		c.lockedTill = time.Now().Add(c.s.hurried(10 * time.Second))
	}
	return false
}

func (c *call) authenticated() bool {
	if c.upload != nil {
		return c.upload.admitted
	}
	if controller := c.controller(); controller != c.BMC {
		controller.mu.Lock()
		defer controller.mu.Unlock()
		return (&call{BMC: controller, r: c.r}).authenticated()
	}
	c.expireSessions()
	if user, password, ok := c.r.BasicAuth(); ok {
		return c.accepts(user, password)
	}
	i := slices.IndexFunc(c.sessions, func(s *session) bool { return s.token == c.r.Header.Get("X-Auth-Token") })
	if i < 0 || c.fault == RejectsTokens {
		return false
	}
	if c.sessions[i].used = time.Now(); c.fault == ForgetsSessions {
		c.sessions[i].used = time.Time{}
	}
	return true
}

func (c *call) login() answer {
	if !c.accepts(text(c.body, "UserName"), text(c.body, "Password")) {
		return failure(http.StatusUnauthorized, "Base.1.8.ResourceAtUriUnauthorized", "The credentials are wrong.")
	}
	if c.forcesAsDell() {
		return dellDemand
	}
	if c.expireSessions(); c.fault == Full || len(c.sessions) == maxSessions {
		id := "Base.1.8.SessionLimitExceeded"
		if c.jobService {
			id = "IDRAC.2.8.RAC0218"
		}
		return failure(http.StatusServiceUnavailable, id, "No session is free.")
	}
	id := c.newID()
	s := &session{token: rand.Text(), used: time.Now(), resource: object{
		"@odata.id": sessions + "/" + id, "Id": id, "Name": "Session", "UserName": c.body["UserName"], "CreatedTime": time.Now().Format(time.RFC3339),
	}}
	c.sessions = append(c.sessions, s)
	c.stats.Logins++
	c.header.Set("X-Auth-Token", s.token)
	c.header.Set("Location", sessions+"/"+id)
	return answer{http.StatusCreated, s.resource}
}
