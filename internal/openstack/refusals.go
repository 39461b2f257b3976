// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/gophercloud/gophercloud/v2/openstack/identity/v3/tokens"
)

// Keystone locks an account after lockout_failure_attempts wrong passwords in a row, however far apart they are, and by default for half
// an hour. Tries during the lock do not prolong it, but the next few lock it again. So the pauses must outgrow the lock.
const (
	firstRefusalPause   = time.Minute
	longestRefusalPause = time.Hour
)

// Refusals spaces the sign-ins that Keystone refuses, for all accounts that point to it. The zero value is ready, and safe for
// concurrent use.
type Refusals struct {
	logins sync.Map // *login by loginKey; the settings bound their number
}

// loginKey has all that a sign-in sends. Keystone also answers 401 for a wrong domain or project, and that must stop no section whose
// settings are right.
type loginKey struct {
	keystone string
	options  tokens.AuthOptions
}

// login is what Keystone has last said to one account.
type login struct {
	turn    chan struct{} // one sign-in at a time, so that sections that begin together cost one refusal; it guards below
	refusal Error
	pause   time.Duration // after that refusal; 0 = the last sign-in was accepted
	until   time.Time
}

// ownToken signs in with the service's account, unless the pause after a refusal lasts.
func (s *Service) ownToken(ctx context.Context) (string, Token, error) {
	if s.account.Auth == ApplicationCredential { // Keystone does not count its refusals
		return s.newToken(ctx, s.account, s.signInCall())
	}
	known, _ := s.account.Refusals.logins.LoadOrStore(loginKey{s.account.keystone(), *s.account.login()}, &login{turn: make(chan struct{}, 1)})
	l, _ := known.(*login)
	l.turn <- struct{}{}
	defer func() { <-l.turn }()

	if !time.Now().Before(l.until) {
		text, token, err := s.newToken(ctx, s.account, s.signInCall())
		if err == nil {
			l.pause = 0
		}
		answer, _ := errors.AsType[*Error](err)
		if Status(err) != http.StatusUnauthorized { // a wrong password and a locked account look the same
			return text, token, err
		}
		l.pause = min(max(4*l.pause, firstRefusalPause), longestRefusalPause)
		l.refusal, l.until = *answer, time.Now().Add(l.pause)
	}

	refusal := l.refusal
	refusal.Call = s.signInCall()
	refusal.Advice = fmt.Sprintf("to spare the account, the next try is in %s, or after a restart", time.Until(l.until).Round(time.Second))
	return "", Token{}, &refusal
}
