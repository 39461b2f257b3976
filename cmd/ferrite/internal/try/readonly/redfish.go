// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package readonly

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"

	"ferrite/bmc/redfish/http1"
	"ferrite/bmc/redfish/resource"
)

// The BMC names the paths of a login and a logout. A wrong link must not turn them into an action, or delete something else.
var (
	sessionsPath = regexp.MustCompile(`(?i)^(/[\w-]+)+/Sessions/?$`)
	sessionPath  = regexp.MustCompile(`(?i)^(/[\w-]+)+/Sessions/[\w~=+-][\w.~=+-]*/?$`)
)

// unjudged are the failures with which a BMC turns a request away before it looks at the password.
var unjudged = []int{http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusTooManyRequests, http.StatusNotImplemented, http.StatusServiceUnavailable}

// Redfish is the filter for one BMC. The zero value is ready for use.
type Redfish struct {
	mu       sync.Mutex // guards below, and lets one request pass at a time
	sessions []string   // paths of those that it has seen being opened
	accepted bool       // the password has worked
	failure  error      // why the password may not be sent again; nil = it may
}

// Intercept sends a request if it is a GET, a login, or the logout of a session that it has opened. It sends no password after a failed login.
func (f *Redfish) Intercept(r *http1.Request, send func() (*http1.Reader, error)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	login := isLogin(r)
	logout := r.Method == http.MethodDelete && slices.Contains(f.sessions, r.Target)
	if r.Method != http.MethodGet && !login && !logout {
		return fmt.Errorf("%w: %s %s", ErrNotReading, r.Method, resource.Clip(r.Target))
	}
	hasPassword := login || strings.HasPrefix(r.Credential, "Authorization:")
	if hasPassword && f.failure != nil {
		return f.failure
	}
	answer, err := send()
	triesPassword := hasPassword && !f.accepted
	if login || triesPassword {
		f.judgeLogin(answer, err)
	}
	if login && err == nil && answer.Status < http.StatusMultipleChoices {
		f.noteSession(answer)
	}
	return err
}

func isLogin(r *http1.Request) bool {
	var body map[string]string
	if r.Method != http.MethodPost || json.Unmarshal(r.Body, &body) != nil {
		return false
	}
	delete(body, "UserName")
	delete(body, "Password")
	return len(body) == 0 && sessionsPath.MatchString(r.Target)
}

// judgeLogin counts every failure that may have been about the password, because BMCs refuse one with 400 or 500 too, or by hanging up.
func (f *Redfish) judgeLogin(answer *http1.Reader, err error) {
	const once = "it is not tried again, so that the account is not locked"
	switch {
	case err != nil:
		f.failure = fmt.Errorf("the login got no answer (%s); %s", err.Error(), once) // not wrapped: the driver would repeat it
	case answer.Status < http.StatusMultipleChoices:
		f.accepted = true
	case answer.Status >= http.StatusBadRequest && !slices.Contains(unjudged, answer.Status):
		f.failure = fmt.Errorf("the login has failed with status %d; %s. If it is right, set redfish_auth_type to basic", answer.Status, once)
	}
}

func (f *Redfish) noteSession(answer *http1.Reader) {
	body, _ := resource.Parse(answer.Body) // the body is optional
	path := cmp.Or(resource.Path(answer.Header("Location")), body.Link())
	if sessionPath.MatchString(path) {
		f.sessions = append(f.sessions, path)
	}
}
