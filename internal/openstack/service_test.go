// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/config"
)

// cloud is a Keystone that issues tokens for an hour, and one service.
type cloud struct {
	service http.HandlerFunc
	refuse  int // Keystone's status; 0 = it signs in

	signIns, calls atomic.Int32
	login          atomic.Value // the last body that Keystone got
}

func (c *cloud) RoundTrip(q *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if q.URL.String() != "http://keystone/v3/auth/tokens" {
		c.calls.Add(1)
		c.service(w, q)
		return w.Result(), q.Context().Err()
	}
	body, _ := io.ReadAll(q.Body)
	c.login.Store(string(body))
	w.Header().Set("X-Subject-Token", fmt.Sprint("token-", c.signIns.Add(1)))
	w.WriteHeader(max(c.refuse, http.StatusCreated))
	fmt.Fprintf(w, `{"token":{"expires_at":%q,"project":{"id":"p1"},"catalog":[{"type":"network","endpoints":[{"interface":"public","url":"http://neutron"}]}]}}`,
		time.Now().UTC().Add(time.Hour).Format("2006-01-02T15:04:05.000000"))
	return w.Result(), nil
}

func (c *cloud) client(t *testing.T) *Service {
	s, err := New(Network, Account{Auth: Password, AuthURL: "http://keystone", User: "ironic", Password: "hidden", Project: "service", MaxCalls: 2})
	require.NoError(t, err)
	return s.Via(c)
}

var getPort = Call{Method: http.MethodGet, Path: "ports/1"}

func TestTokenIsSharedAndRenewedBeforeItExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cloud{service: func(w http.ResponseWriter, q *http.Request) {
			fmt.Fprintf(w, "%q", q.URL.String()+" "+q.Header.Get("X-Auth-Token"))
		}}
		s := c.client(t)
		for _, want := range []string{"token-1", "token-2"} {
			var wg sync.WaitGroup
			for range 8 {
				wg.Go(func() {
					var got string
					if assert.NoError(t, s.Do(t.Context(), getPort, &got)) {
						assert.Equal(t, "http://neutron/v2.0/ports/1 "+want, got)
					}
				})
			}
			wg.Wait()
			time.Sleep(time.Hour - 30*time.Second)
		}
	})
}

func TestRevokedTokenIsReplacedAndThePermitCheckedAgain(t *testing.T) {
	c := &cloud{service: func(w http.ResponseWriter, q *http.Request) {
		if q.Header.Get("X-Auth-Token") == "token-1" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}}
	lost, checks := errors.New("the permit is lost"), 0
	call := Call{Method: http.MethodPut, Path: "ports/1", Before: func(context.Context) error {
		if checks++; checks == 2 {
			return lost
		}
		return nil
	}}
	s := c.client(t)
	require.Equal(t, lost, s.Do(t.Context(), call, nil))
	require.NoError(t, s.Do(t.Context(), call, nil))
	assert.EqualValues(t, 2, c.calls.Load())
	assert.EqualValues(t, 2, c.signIns.Load())
}

func TestTemporaryFailuresAreRetriedUntilTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		status := http.StatusServiceUnavailable
		c := &cloud{service: func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			fmt.Fprint(w, `{"NeutronError":{"type":"Busy","message":"not\n\u001bnow","detail":""}}`)
		}}
		s, began := c.client(t), time.Now()
		ctx, cancel := s.Deadline(t.Context())
		defer cancel()
		require.EqualError(t, s.Do(ctx, getPort, nil), "Neutron answered GET /ports/1 with 503 Service Unavailable: not now")
		assert.Equal(t, 10*time.Minute, time.Since(began))
		assert.InDelta(t, 85, c.calls.Swap(0), 25)

		require.True(t, Temporary(s.Do(t.Context(), Call{Method: http.MethodPost, Path: "ports", Once: true}, nil)))
		status = http.StatusConflict
		assert.Equal(t, status, Status(s.Do(t.Context(), getPort, nil)))
		assert.EqualValues(t, 2, c.calls.Load())
	})
}

func TestCallsAtATimeAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cloud{service: func(_ http.ResponseWriter, q *http.Request) { <-q.Context().Done() }}
		s := c.client(t)
		errs := make(chan error, 3)
		for i := range 3 {
			go func() {
				ctx, cancel := context.WithTimeout(t.Context(), time.Duration(8-2*i)*time.Second)
				defer cancel()
				errs <- s.Do(ctx, getPort, nil)
			}()
			synctest.Wait()
		}
		require.ErrorContains(t, <-errs, "neutron.max_calls")
		for range 2 {
			require.EqualError(t, <-errs, "Neutron: GET /ports/1 failed: no answer came in time")
		}
		assert.EqualValues(t, 2, c.calls.Load())
	})
}

func TestRefusedSignInIsNotTheServicesAnswer(t *testing.T) {
	c := &cloud{refuse: http.StatusNotFound}
	err := c.client(t).Do(t.Context(), getPort, nil)
	require.ErrorContains(t, err, "Keystone answered the sign-in of user ironic of project service (section neutron) with 404")
	assert.Zero(t, Status(err))
	assert.NotContains(t, err.Error(), "hidden")
}

func TestEndpointGetsTheVersionOfTheAPI(t *testing.T) {
	for _, x := range []struct {
		kind     Kind
		at, want string
	}{
		{Image, "http://h:9292", "http://h:9292/v2"},
		{Image, "http://h/image/v1/", "http://h/image/v2"},
		{Network, "http://h/v2.0/", "http://h/v2.0"},
		{Volume, "http://h/volume/v3/abc", "http://h/volume/v3/abc"},
		{Volume, "http://h", "http://h/v3/p1"},
	} {
		s := &Service{kind: x.kind, account: Account{Endpoint: x.at}}
		got, err := s.locate(t.Context(), nil, "p1")
		require.NoError(t, err)
		assert.Equal(t, x.want, got)
	}
}

func TestSectionFillsAnAccount(t *testing.T) {
	settings, err := config.Load(nil, strings.Fields("FERRITE_NEUTRON_AUTH_URL=http://keystone/v3/ FERRITE_NEUTRON_USERNAME=u FERRITE_NEUTRON_PASSWORD=p "+
		"FERRITE_NEUTRON_PROJECT_NAME=s FERRITE_NEUTRON_DEFAULT_DOMAIN_ID=d1 FERRITE_NEUTRON_PROJECT_DOMAIN_NAME=Default"), config.File{})
	require.NoError(t, err)
	var both struct {
		Neutron Account `section:"neutron"`
		Nova    Account `section:"nova"`
	}
	settings.Fill(&both)
	assert.False(t, both.Nova.Enabled())
	s, err := New(Network, both.Neutron)
	require.NoError(t, err)
	c := &cloud{}
	_, err = s.Via(c).Session(t.Context())
	require.NoError(t, err)
	login, _ := c.login.Load().(string)
	assert.JSONEq(t, `{"auth":{"identity":{"methods":["password"],"password":{"user":{"name":"u","password":"p","domain":{"id":"d1"}}}},
		"scope":{"project":{"name":"s","domain":{"name":"Default"}}}}}`, login)
}

// A domain for both applies where user or project have none of their own, as in keystoneauth.
func TestDefaultDomain(t *testing.T) {
	for env, want := range map[string][4]string{
		"": {"", "Default", "", "Default"},
		"FERRITE_NOVA_DEFAULT_DOMAIN_ID=both FERRITE_NOVA_PROJECT_DOMAIN_NAME=Own": {"both", "", "", "Own"},
		"FERRITE_NOVA_DEFAULT_DOMAIN_NAME=Both FERRITE_NOVA_USER_DOMAIN_ID=own":    {"own", "", "", "Both"},
	} {
		settings, err := config.Load(nil, strings.Fields(env+" FERRITE_NOVA_PROJECT_NAME=s"), config.File{})
		require.NoError(t, err)
		var section struct {
			Nova Account `section:"nova"`
		}
		settings.Fill(&section)
		o := config.Complete(section).Nova.login()
		assert.Equal(t, want, [4]string{o.DomainID, o.DomainName, o.Scope.DomainID, o.Scope.DomainName}, env)
	}
}

func TestErrorsOmitTheTokensThatAnAnswerRepeats(t *testing.T) {
	for _, status := range []int{http.StatusOK, http.StatusForbidden} {
		c := &cloud{service: func(w http.ResponseWriter, q *http.Request) {
			w.WriteHeader(status)
			fmt.Fprint(w, "seen: ", q.Header.Get("X-Auth-Token"), " ", q.Header.Get("X-Service-Token"))
		}}
		assert.ErrorContains(t, c.client(t).Do(t.Context(), Call{Method: http.MethodGet, As: "callers-token"}, new(any)), "seen: *** ***")
	}
}
