// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// section returns a client whose account shares refusals.
func (c *cloud) section(t *testing.T, refusals *Refusals, change func(*Account)) *Service {
	a := c.client(t).account
	a.Refusals = refusals
	if change != nil {
		change(&a)
	}
	s, err := New(Network, a)
	require.NoError(t, err)
	return s.Via(c)
}

func TestSectionsWithOneAccountShareAGrowingPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, refusals := &cloud{refuse: http.StatusUnauthorized}, new(Refusals)
		sections := []*Service{c.section(t, refusals, func(a *Account) { a.AuthURL, a.UserDomain = "http://keystone/v3/", "Default" })}
		for range 4 {
			sections = append(sections, c.section(t, refusals, nil))
		}

		var minutes []int
		for minute := range 180 {
			var all sync.WaitGroup
			for _, s := range sections {
				all.Go(func() {
					_, err := s.Session(t.Context())
					assert.Equal(t, http.StatusUnauthorized, Status(err))
					assert.ErrorContains(t, err, "or after a restart")
				})
			}
			all.Wait()
			for range c.signIns.Swap(0) {
				minutes = append(minutes, minute)
			}
			time.Sleep(time.Minute)
		}
		assert.Equal(t, []int{0, 1, 5, 21, 81, 141}, minutes)

		c.refuse = 0
		time.Sleep(time.Hour)
		_, err := sections[0].Session(t.Context())
		require.NoError(t, err)

		c.refuse = http.StatusUnauthorized
		_, err = sections[1].Session(t.Context())
		require.ErrorContains(t, err, "the next try is in 1m0s")
		_, err = sections[0].Session(t.Context())
		assert.NoError(t, err, "its token is still valid")
	})
}

func TestAWrongSectionStopsNoOther(t *testing.T) {
	for name, mistake := range map[string]func(*Account){
		"password": func(a *Account) { a.Password = "old" },
		"project":  func(a *Account) { a.Project = "other" },
		"domain":   func(a *Account) { a.UserDomain = "other" },
	} {
		c, refusals := &cloud{refuse: http.StatusUnauthorized}, new(Refusals)
		_, err := c.section(t, refusals, mistake).Session(t.Context())
		require.Error(t, err, name)
		c.refuse = 0
		_, err = c.section(t, refusals, nil).Session(t.Context())
		assert.NoError(t, err, name)
	}
}

func TestOnlyARefusedPasswordBeginsALongPause(t *testing.T) {
	for name, row := range map[string]struct {
		status int
		change func(*Account)
	}{
		"an outage": {http.StatusServiceUnavailable, nil},
		"a defect":  {http.StatusInternalServerError, nil},
		"an application credential": {http.StatusUnauthorized, func(a *Account) {
			a.Auth, a.CredentialID, a.CredentialSecret = ApplicationCredential, "a1", "s"
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := &cloud{refuse: row.status}
			s := c.section(t, new(Refusals), row.change)
			_, err := s.Session(t.Context())
			require.Error(t, err, name)
			c.refuse = 0
			time.Sleep(signInPause)
			_, err = s.Session(t.Context())
			assert.NoError(t, err, name)
		})
	}
}
