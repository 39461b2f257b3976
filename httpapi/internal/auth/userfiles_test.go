// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/internal/auth/userfiles"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/internal/testkit/slow"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

var (
	annLine   = "ann:$2y$05$" + strings.Repeat("a", 53) + "\n"
	bobLine   = "bob:$2y$05$" + strings.Repeat("b", 53) + "\n"
	bothLines = annLine + bobLine
)

// trio is the strategies of three conductors on one store. All begin with the users ann and bob, who has a token.
type trio struct {
	t     *testing.T
	store *memory.Store
	hosts []*trioHost
	mu    sync.Mutex // guards the hosts' peer, keys and evicted
}

type trioHost struct {
	*Strategy
	users, roles string
	stop         func()
	peer         userfiles.Peer
	keys         [][]byte
	evicted      bool
}

func withTrio(t *testing.T, test func(*testing.T, *trio)) {
	synctest.Test(t, func(t *testing.T) {
		c := &trio{t: t, store: memory.New(memory.Options{})}
		t.Cleanup(func() { _ = c.store.Close() })
		c.change(func() { c.hosts = []*trioHost{c.start("c1"), c.start("c2"), c.start("c3")} })

		token := apitoken.Token{Name: "ci", Role: policy.Reader, Creator: apitoken.Creator{User: "bob"}}
		_, _, err := c.hosts[0].APITokens.Create(t.Context(), token)
		require.NoError(t, err)
		test(t, c)
	})
}

func (c *trio) start(name string) *trioHost {
	dir := c.t.TempDir()
	h := &trioHost{
		users: filepath.Join(dir, "users"), roles: filepath.Join(dir, "roles"),
		peer: userfiles.Peer{Name: name, Started: time.Now(), Present: true}, keys: [][]byte{[]byte("old")},
	}
	require.NoError(c.t, os.WriteFile(h.users, []byte(bothLines), 0o600))
	require.NoError(c.t, os.WriteFile(h.roles, []byte("ann:admin\nbob:reader\n"), 0o600))

	keys := func() [][]byte {
		c.mu.Lock()
		defer c.mu.Unlock()
		return h.keys
	}
	log := slog.New(slog.DiscardHandler)
	var err error
	h.Strategy, err = Basic(BasicConfig{
		UsersFile: h.users, RolesFile: h.roles, Logger: log,
		Tokens:  apitoken.NewRegistry(c.store, func() apitoken.Lineage { return apitoken.Lineage{} }),
		Cluster: userfiles.Cluster{Store: c.store, Self: func() string { return name }, Peers: c.peers, Keys: keys},
	})
	require.NoError(c.t, err)

	ctx, stop := context.WithCancel(c.t.Context())
	h.stop = stop
	go h.APITokens.Keep(ctx)
	go h.UserFiles.Run(ctx, log)
	return h
}

func (c *trio) peers() (peers []userfiles.Peer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, h := range c.hosts {
		if !h.evicted {
			peers = append(peers, h.peer)
		}
	}
	return peers
}

// change makes a change, and lets enough time pass for a token to end.
func (c *trio) change(do func()) {
	c.mu.Lock()
	do()
	c.mu.Unlock()
	time.Sleep(3 * time.Minute)
	synctest.Wait()
}

func (c *trio) write(file, text string) {
	c.change(func() {
		require.NoError(c.t, os.WriteFile(file, []byte(text), 0o600))
		require.NoError(c.t, os.Chtimes(file, time.Now(), time.Now()))
	})
}

// differing returns the settings whose files differ, as the first conductor sees them.
func (c *trio) differing() (settings []string) {
	for _, file := range c.hosts[0].UserFiles.Compare() {
		if file.Differs {
			settings = append(settings, file.Setting)
		}
	}
	return settings
}

func (h *trioHost) token() Standing { return h.APITokens.Judge(h.APITokens.Find("ci"), time.Now()) }

func (c *trio) tokenEnded() bool { return !c.hosts[0].APITokens.Find("ci").OrphanedAt.IsZero() }

func TestFilesDifferOnlyByWhatTheySay(t *testing.T) { // A11
	withTrio(t, func(t *testing.T, c *trio) {
		third := c.hosts[2]
		before := c.store.Applied()
		c.write(third.users, strings.ReplaceAll("# staff\n"+bobLine+"\n"+annLine, "\n", "\r\n"))
		c.write(third.roles, "bob: Reader # new\r\nann:admin")
		assert.Empty(t, c.differing())
		assert.Equal(t, before, c.store.Applied())

		for _, text := range []string{"", strings.Replace(bothLines, "bbb", "new", 1), annLine} {
			c.write(third.users, text)
			assert.Equal(t, []string{"htpasswd_file"}, c.differing(), text)
		}
		assert.Equal(t, []userfiles.Copy{
			{Conductor: "c1", Path: c.hosts[0].users, Entries: 2, Variant: 1},
			{Conductor: "c2", Path: c.hosts[1].users, Entries: 2, Variant: 1},
			{Conductor: "c3", Path: third.users, Entries: 1, Variant: 2},
		}, c.hosts[0].UserFiles.Compare()[0].Copies)

		c.write(third.users, bothLines)
		c.write(third.roles, "ann:admin\nbob:admin")
		assert.Equal(t, []string{"roles_file"}, c.differing())
	})
}

func TestTheCompanysRulesAreComparedToo(t *testing.T) { // A11
	entries := func(rules string) []string {
		settings := sso.Settings{Issuer: "https://127.0.0.1", GroupsClaim: "groups", RolesFile: filepath.Join(t.TempDir(), "rules")}
		require.NoError(t, os.WriteFile(settings.RolesFile, []byte(rules), 0o600))
		company, err := newCompany(BasicConfig{Company: settings, Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		defer company.client.Close()
		return company.describeRules().Entries
	}

	const rules = "roles: [{group: a, role: admin}, {group: b, role: reader}]"
	assert.ElementsMatch(t, entries(rules), entries("roles: [{group: b, role: reader}, {role: admin, group: a}]"))
	assert.NotElementsMatch(t, entries(rules), entries(strings.Replace(rules, "reader", "admin", 1)))
	assert.NotElementsMatch(t, entries(rules), entries(rules+"\nblocked: [ann]"))
}

func TestARotationNeitherMakesNorHidesADifference(t *testing.T) { // A11, L3
	withTrio(t, func(t *testing.T, c *trio) {
		c.write(c.hosts[2].roles, "*:admin")
		digests := func() []string {
			stored, _ := c.store.Get(persistence.Key{Kind: persistence.KindSetting, ID: "user-files/c1"})
			text := string(stored.Value.([]byte))
			assert.NotContains(t, text, "$2y$")
			return regexp.MustCompile(`"[0-9a-f]{24}"`).FindAllString(text, -1)
		}
		before := digests()
		require.NotEmpty(t, before)

		for _, keys := range []string{"old new", "new old", "new"} {
			for _, h := range c.hosts {
				c.change(func() { h.keys = bytes.Fields([]byte(keys)) })
				assert.Equal(t, []string{"roles_file"}, c.differing(), "%s has %s", h.peer.Name, keys)
			}
		}
		for _, digest := range digests() {
			assert.NotContains(t, before, digest, "every digest depends on the key")
		}
	})
}

func TestAnOldReportRaisesNoAlarm(t *testing.T) { // A11
	for name, leave := range map[string]func(*trioHost){
		"down":                  func(h *trioHost) { h.peer.Present = false },
		"evicted":               func(h *trioHost) { h.evicted = true },
		"back at release 0.5.0": func(h *trioHost) { h.peer.Started = time.Now() },
	} {
		withTrio(t, func(t *testing.T, c *trio) {
			third := c.hosts[2]
			c.write(third.users, annLine)
			third.stop()
			c.change(func() { leave(third) })
			assert.Empty(t, c.differing(), name)

			_, kept := c.store.Get(persistence.Key{Kind: persistence.KindSetting, ID: "user-files/c3"})
			assert.Equal(t, !third.evicted, kept, name)
			assert.Equal(t, kept, slices.Contains(c.hosts[0].UserFiles.Compare()[0].Unknown, "c3"), name)
		})
	}
}

func TestATokenEndsOnlyWhenAllConductorsLackItsCreator(t *testing.T) { // A11
	withTrio(t, func(t *testing.T, c *trio) {
		first := c.hosts[0]
		for _, stale := range c.hosts[1:] {
			c.write(stale.users, annLine)
			assert.Equal(t, Active, first.token().State)
			assert.Contains(t, stale.token().Problem, "does not work at this conductor")
		}
		c.write(first.users, "")
		assert.False(t, c.tokenEnded(), "a file that cannot be used says nothing")

		c.write(first.users, annLine)
		c.write(first.users, bothLines)
		assert.Equal(t, CreatorRemoved, first.token().State, "a new bob does not get it")
	})
}

func TestAConductorThatDoesNotReportMayHaveTheCreator(t *testing.T) { // A11
	withTrio(t, func(t *testing.T, c *trio) {
		older := c.hosts[2]
		older.stop()
		c.change(func() { older.peer.Started = time.Now() })
		c.write(c.hosts[0].users, annLine)
		c.write(c.hosts[1].users, annLine)
		assert.False(t, c.tokenEnded())

		c.change(func() { older.evicted = true })
		assert.True(t, c.tokenEnded())
	})
}

func TestAbsentConductorsKeepATokenForADay(t *testing.T) { // A11
	slow.Test(t, "it runs a day of reports")
	withTrio(t, func(t *testing.T, c *trio) {
		for _, h := range c.hosts[1:] {
			h.stop()
			c.change(func() { h.peer.Present = false })
		}
		c.write(c.hosts[0].users, annLine)
		time.Sleep(23 * time.Hour)
		assert.False(t, c.tokenEnded())
		time.Sleep(2 * time.Hour)
		assert.True(t, c.tokenEnded())
	})
}
