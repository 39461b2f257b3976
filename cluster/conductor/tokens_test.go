// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/archive"
)

var asAnn = client.WithBasicAuth("ann", "secret")

// requirePasswords gives a conductor the admin ann.
func requirePasswords(t *testing.T, cfg *Config) {
	cfg.AuthStrategy, cfg.HtpasswdFile = "http_basic", filepath.Join(t.TempDir(), "users")
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(cfg.HtpasswdFile, fmt.Appendf(nil, "ann:%s\n", hash), 0o600))
}

func (u jobUser) newToken(name string) client.Option {
	created, err := u.CreateToken(u.t.Context(), client.NewToken{Name: name, Role: "operator"})
	require.NoError(u.t, err)
	return client.WithToken(created.Token)
}

func TestARevocationHoldsAtEveryConductor(t *testing.T) { // A8
	slow.Costly(t)
	t.Parallel()
	cs := several(t, 3, func(_ int, cfg *Config) { requirePasswords(t, cfg) })
	agree(t, cs...)
	status := func(c *Conductor, token client.Option) int {
		return statusOf(newJobUser(t, c, token, client.WithRetry(30, time.Second)).Tokens(t.Context()))
	}
	for i := range 12 {
		ann, name := newJobUser(t, cs[i%3], asAnn, client.WithRetry(30, time.Second)), fmt.Sprint("ci", i)
		token := ann.newToken(name)
		require.Zero(t, status(cs[(i+1)%3], token))
		require.NoError(t, ann.RevokeToken(t.Context(), name))
		require.Equal(t, 401, status(cs[(i+1+i/6)%3], token))
	}

	ann := newJobUser(t, cs[0], asAnn)
	require.Zero(t, status(cs[1], ann.newToken("used")))
	testwait.Until(t, "another conductor to show the use", func() bool {
		tokens, err := ann.Tokens(t.Context())
		return err == nil && !tokens[0].LastUsedAt.IsZero()
	})
}

func TestARevocationEndsConsolesAndJobs(t *testing.T) { // A8, J4
	t.Parallel()
	cfg := settings(t)
	requirePasswords(t, &cfg)
	c := start(t, cfg)
	ann, annAtConsole := newJobUser(t, c, asAnn), newConsoleUser(t, c, asAnn)
	annAtConsole.fakeNode("n1")
	ann.enroll(nil, "n2")
	token := ann.newToken("ci")
	script, scriptAtConsole := newJobUser(t, c, token), newConsoleUser(t, c, token)
	assert.Equal(t, "n2:succeeded", script.run("n2", "maintenance", "on"))
	job, err := script.CreateJob(t.Context(), client.JobRequest{Selector: "n2", Verb: "maintenance", Target: "off"})
	assert.Equal(t, "n2:succeeded", ann.results(job, err))
	stored, _ := c.store.Get(persistence.Key{Kind: persistence.KindJob, ID: job.UUID})

	viewer, writer := annAtConsole.attach("n1", client.ConsoleOptions{Mode: "read"}), scriptAtConsole.attach("n1", client.ConsoleOptions{})
	fmt.Fprint(writer, "echo before\r")
	scriptAtConsole.expect(writer, "\nbefore")
	require.NoError(t, ann.RevokeToken(t.Context(), "ci"))
	fmt.Fprint(writer, "echo after\r")
	for err == nil {
		_, err = writer.Next()
	}
	assert.Equal(t, 401, client.Status(err), err)
	testwait.Until(t, "the right to type to be free", func() bool { return annAtConsole.TypeOnConsole(t.Context(), "n1", "echo end\r") == nil })
	assert.NotContains(t, annAtConsole.expect(viewer, "\nend"), "after")

	ann.newToken("ci") // a successor of the same name does not carry the job on
	n, err := ann.GetNode(t.Context(), "n2")
	require.NoError(t, err)
	status, _ := c.front.Load().SendJobRequest(t.Context(), stored.Value.(*inventory.Job), "", inventory.JobTarget{UUID: n.UUID}, node.Ticket{})
	assert.Equal(t, 403, status)
}

func TestTokensFromOldDataWaitForAnAdmin(t *testing.T) { // A8, L6
	slow.Costly(t)
	for how, revive := range map[string]func(t *testing.T, cfg Config, backup []byte) *Conductor{
		"a restore": func(t *testing.T, cfg Config, backup []byte) *Conductor {
			cfg.DataDir = t.TempDir()
			_, err := RestoreWith(bytes.NewReader(backup), archive.RestoreConfig{Dir: cfg.DataDir, Name: cfg.Name, Keys: [][]byte{cfg.Key}, Logger: cfg.Logger})
			require.NoError(t, err)
			return start(t, cfg)
		},
		"a recovery": func(t *testing.T, cfg Config, _ []byte) *Conductor {
			require.NoError(t, archive.Recover(cfg.DataDir, cfg.Name, cfg.Logger))
			return start(t, cfg)
		},
		"doubt": func(t *testing.T, cfg Config, _ []byte) *Conductor { return startAfterADay(t, cfg) },
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			cfg := settings(t)
			cfg.Key = bytes.Repeat([]byte{7}, 32)
			requirePasswords(t, &cfg)
			c := start(t, cfg)
			ann := newJobUser(t, c, asAnn)
			kept, other := ann.newToken("kept"), ann.newToken("other")
			use := func(token client.Option) error {
				_, err := newJobUser(t, c, token).ListNodes(t.Context(), client.Query{})
				return err
			}
			stop(t, c)
			c = start(t, cfg)
			require.NoError(t, use(kept), "a restart holds no token")
			var backup bytes.Buffer
			_, err := c.store.Backup(&backup)
			require.NoError(t, err)
			stop(t, c)

			c = revive(t, cfg, backup.Bytes())
			ann = newJobUser(t, c, asAnn)
			require.ErrorContains(t, use(kept), "ferrite token confirm kept")
			require.NoError(t, use(ann.newToken("new")))
			_, err = ann.ConfirmToken(t.Context(), "kept")
			require.NoError(t, err)
			_, err = ann.LiftDoubt(t.Context())
			require.NoError(t, err)
			require.NoError(t, use(kept))
			assert.Equal(t, 401, client.Status(use(other)))
			_, page := get(t, c.apiURL+"/metrics")
			assert.Contains(t, page, "\nconductor_api_tokens_unconfirmed 1\n")
		})
	}
}
