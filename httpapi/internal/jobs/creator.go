// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/jsonvalue"
	"ferrite/node/inventory"
)

// jobCaller is what Job.Caller holds.
type jobCaller struct {
	policy.Principal
	UserID string        `json:",omitempty"`
	Via    auth.Identity `json:",omitzero"`

	// UnderFiles takes the place of Principal if policy files apply. Release 0.5.0 would ignore them, and so finds no role.
	UnderFiles *tokenHolder `json:",omitzero"`
}

type tokenHolder struct {
	policy.Principal
	Facts *policy.Token
}

// storedCaller returns the caller as a job stores it.
func storedCaller(c ops.Caller) jobCaller {
	who := c.Who
	if who.UnderFiles() {
		return jobCaller{UserID: c.From.UserID, UnderFiles: &tokenHolder{who, c.Facts}}
	}
	return jobCaller{Principal: who, UserID: c.From.UserID, Via: c.From.Via}
}

// callerOf returns a caller without any role if the job has none that can be read.
func callerOf(job *inventory.Job) (c jobCaller) {
	if jsonvalue.Decode([]byte(job.Caller), &c) != nil {
		return jobCaller{}
	}
	return c
}

// creatorOf returns the principal that a job acts as. Its user, person or API token is looked up again, so that a lost role or a
// revocation stops the job. A token of Keystone is not stored, so its roles stay as they were.
func (s *Service) creatorOf(job *inventory.Job, caller jobCaller) (who policy.Principal) {
	switch {
	case !caller.Via.IsZero():
		who, _ = s.Auth.Present(caller.Via)
	case s.Auth.Lookup != nil:
		who, _ = s.Auth.Lookup(job.User)
	case caller.UnderFiles != nil:
		return s.Policy().Bind(caller.UnderFiles.Principal, caller.UnderFiles.Facts)
	default:
		who = caller.Principal
	}
	return s.Policy().Bind(who, nil)
}

// created reports whether the caller is the creator of a job. Jobs of earlier versions and of http_basic users have a name only.
func created(c ops.Caller, job *inventory.Job) bool {
	if job.Project != c.Who.Project {
		return false
	}
	if caller := callerOf(job); caller.UserID != "" {
		return caller.UserID == c.From.UserID
	}
	return job.User == c.From.User
}
