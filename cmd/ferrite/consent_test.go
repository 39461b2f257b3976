// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/creack/pty"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// session is a command that runs on a terminal of its own.
type session struct {
	t        *testing.T
	command  *exec.Cmd
	terminal *os.File
}

// typeCommand starts "ferrite LINE" as the leader of its process group.
func typeCommand(t *testing.T, line string) session {
	return onTerminal(t, "ferrite", strings.Fields(line)...)
}

func onTerminal(t *testing.T, program string, args ...string) session {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	t.Cleanup(cancel)
	command := exec.CommandContext(ctx, program, args...)
	command.Env = append(os.Environ(), "TERM=dumb") // no bars and no colours
	terminal, err := pty.Start(command)
	require.NoError(t, err)
	t.Cleanup(func() { _ = terminal.Close() })
	return session{t, command, terminal}
}

// question returns the screen up to the next question.
func (s session) question() (screen string) {
	s.t.Helper()
	for buffer := make([]byte, 4096); !strings.HasSuffix(screen, "[y/N] "); {
		n, err := s.terminal.Read(buffer)
		require.NoError(s.t, err, "no question in %q", screen)
		screen += string(buffer[:n])
	}
	return strings.ReplaceAll(screen, "\r", "")
}

func (s session) press(keys string) session {
	_, err := s.terminal.WriteString(keys)
	require.NoError(s.t, err)
	return s
}

// end checks the exit code, and returns the rest of the screen.
func (s session) end(code int) string {
	s.t.Helper()
	screen, _ := io.ReadAll(s.terminal) // it ends with EIO
	_ = s.command.Wait()
	require.Equal(s.t, code, s.command.ProcessState.ExitCode(), "%s", screen)
	return strings.ReplaceAll(string(screen), "\r", "")
}

// intercepting returns the address of a proxy at which before sees each request first, and may answer it.
func intercepting(t *testing.T, address string, before func(http.ResponseWriter, *http.Request) (answered bool)) string {
	t.Helper()
	target, err := url.Parse(address)
	require.NoError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = &http.Transport{DisableKeepAlives: true}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !before(w, r) {
			proxy.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// without is a proxy that answers one path with a status.
func without(t *testing.T, address, path string, status int) string {
	t.Helper()
	return intercepting(t, address, func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == path {
			w.WriteHeader(status)
		}
		return r.URL.Path == path
	})
}

func provisionAll(t *testing.T, nodes string, verbs ...string) {
	t.Helper()
	for _, verb := range verbs {
		require.Regexp(t, "^0\n", transcript("node provision "+verb+" "+nodes+" --wait --yes"))
	}
}

func activeNodes() string {
	_, out, _ := ferrite("node", "list", "--select", "state=active", "--fold")
	return out
}

func TestAPersonIsAskedBeforeALossAndAScriptIsWarned(t *testing.T) {
	slow.Costly(t)
	api, address := conductorWithNodes(t, 9)
	provisionAll(t, "n[1-9]", "manage", "provide")
	provisionAll(t, "n[1-8]", "deploy")
	require.Regexp(t, "^0\n", transcript("node power on n[1-8] --wait"))

	for _, no := range []string{"\n", "n\n", "\x03", "\x04"} {
		s := typeCommand(t, "node provision undeploy n[1-2]")
		assert.Regexp(t, `(?s)The request affects 2 machines\. 2 of them are in use.*n\[1-2\] \(2 nodes\) are in use\..*instance will be removed.*\(2 in use\)\?`, s.question())
		assert.Contains(t, s.press(no).end(1), "nothing was changed")
	}
	s := typeCommand(t, "node provision undeploy n[1-2] --select extra.rol!=prod")
	assert.Regexp(t, `extra.rol!=prod excludes no node.*\n.*extra.rol is not known: n\[1-2\]\.`, s.question())
	s.press("\n").end(1)
	s = typeCommand(t, "node power off n[1-9]")
	assert.Contains(t, s.question(), `The request affects 8 machines`)
	s.press("\n").end(1)
	assert.Equal(t, "rebooted: n[1-5]\n", typeCommand(t, "node power reboot n[1-5] --wait").end(0))

	noPlan := " --api " + without(t, address, "/v1/x/plan", http.StatusBadGateway)
	s = typeCommand(t, "node power off n[1-6]"+noPlan)
	assert.Contains(t, s.question(), "switch the machine off")
	assert.Contains(t, s.press("\n").end(1), "nothing was changed")
	s = typeCommand(t, "node provision undeploy n1 --wave-size 1"+noPlan)
	assert.Regexp(t, `(?s)not known: .*502.*may be in use: n1\n.*undeploy or rebuild.*erase their disks`, s.question())
	assert.Contains(t, activeNodes(), "n[1-8]")
	assert.Contains(t, s.press("y\n").end(0), "available: n1")

	code, out, log := ferrite("node", "provision", "undeploy", "--select", "n2 !m*", "--dry-run")
	assert.Equal(t, []any{0, "would be accepted: n2\n"}, []any{code, out})
	assert.Regexp(t, `(?s)n2 is in use\..*Its instance would be removed.*!m\* excludes no node`, log)
	jobs, err := api.ListJobs(t.Context())
	require.NoError(t, err)
	assert.Nil(t, jobs[1].ExpectInUse, "without a plan, no number was shown")
	assert.Regexp(t, `n2 is in use\..*Its instance would be removed`, transcript("job show "+jobs[0].UUID))

	const warned = `(?s)warning: n\d is in use\..*Its instance will be removed.*available: n`
	assert.Regexp(t, warned, onTerminal(t, "sh", "-c", "ferrite node provision undeploy n2 --wait; exit").end(0))
	assert.Regexp(t, warned, typeCommand(t, "node provision undeploy n3 --wait --yes").end(0))

	s = typeCommand(t, "node provision undeploy n[3-4] --wave-size 2")
	assert.Contains(t, s.question(), "(1 in use)?")
	provisionAll(t, "n3", "deploy")
	assert.Regexp(t, `(?s)have changed.*\(2 in use\)\?`, s.press("y\n").question())
	assert.Contains(t, s.press("y\n").end(0), "available: n[3-4]")
	jobs, err = api.ListJobs(t.Context())
	require.NoError(t, err)
	assert.Equal(t, new(2), jobs[0].ExpectInUse)

	id := strings.Fields(transcript("node provision undeploy n9,n5 --wave-size 1 --max-failures 0 --detach"))[1]
	require.Contains(t, transcript("job show --wait "+id), "1 skipped: n5")
	provisionAll(t, "n9", "deploy")
	s = typeCommand(t, "job retry --wait "+id)
	assert.Contains(t, s.question(), "n[5,9] (2 nodes) are in use")
	assert.Contains(t, s.press("yes\n").end(0), "2 succeeded")

	s = typeCommand(t, "node provision undeploy --select state=active")
	assert.Contains(t, s.question(), "n[6-8] (3 nodes) are in use")
	provisionAll(t, "n1", "deploy")
	assert.Contains(t, s.press("y\n").end(0), "accepted: n[6-8]\n")
}

func TestTheWordsAboutALossFitTheRequest(t *testing.T) {
	slow.Costly(t)
	conductorWithNodes(t, 3)
	provisionAll(t, "n[1-3]", "manage", "provide")
	provisionAll(t, "n[1-2]", "deploy")

	require.Regexp(t, "^0\n", transcript("node maintenance on n1"))
	s := typeCommand(t, "node delete n1,n3")
	question := s.question()
	assert.Regexp(t, `(?s)n1 is in use\. Its node will be deleted.*stays as it is.*2 nodes \(1 in use\)\?`, question)
	assert.NotContains(t, question, "destroy")
	s.press("\n").end(1)

	assert.NotContains(t, transcript("node provision undeploy n2 --dry-run"), "data on disks", "the fake driver erases nothing")
	assert.NotContains(t, transcript("node provision provide n2"), "clean failed", "a refused request has not cleaned")
	require.Regexp(t, "^0\n", transcript("node set n2 retired=true"))
	assert.Regexp(t, `^0\nmanageable: n2\n`, transcript("node provision undeploy n2 --wait"))

	missing := transcript("node clean n2 --runbook CUSTOM_NONE")
	assert.Contains(t, missing, "CUSTOM_NONE could not be found")
	assert.NotContains(t, missing, "there is no n2")
}

func TestOnlyAPersonOrAFlagBoundsAJob(t *testing.T) {
	slow.Costly(t)
	api, address := conductorWithNodes(t, 51)
	provisionAll(t, "n[1-3]", "manage", "provide")
	provisionAll(t, "n1", "deploy")
	deployedLate := func(name string) string {
		return " --api " + intercepting(t, address, func(_ http.ResponseWriter, r *http.Request) bool {
			if r.Method == http.MethodPost && strings.HasPrefix(r.URL.Path, "/v1/x/bulk") {
				assert.Regexp(t, "^0\n", transcript("node provision deploy "+name+" --wait"))
			}
			return false
		})
	}
	s := typeCommand(t, "node provision undeploy n[1-51]"+deployedLate("n2"))
	s.question()
	assert.Contains(t, s.press("y\n").end(1), "more machines in use than expected", "single requests must not get around that")
	assert.Regexp(t, `(?s)^1\n.*expect_in_use is 1, found 2`, transcript("node provision undeploy n[1-2] --expect-in-use 1"))
	assert.Regexp(t, `^2\n`, transcript("node provision undeploy n1 --expect-in-use -1"))

	assert.Contains(t, activeNodes(), "n[1-2]")
	provisionAll(t, "n2", "undeploy")

	assert.Regexp(t, `^0\navailable: n\[1-2\]`, transcript("node provision undeploy n[1-2] --wave-size 2"+deployedLate("n2")))
	jobs, err := api.ListJobs(t.Context())
	require.NoError(t, err)
	assert.Nil(t, jobs[0].ExpectInUse, "a script has not seen a number")

	// The first jobs fail, because the node is not deployed yet.
	failedJob := func(flags string) string {
		id := strings.Fields(transcript("node provision undeploy n3 --max-failures 0 --detach" + flags))[1]
		require.Regexp(t, "^1\n", transcript("job show --wait "+id))
		return id
	}
	free, bounded, restated := failedJob(""), failedJob(" --expect-in-use 0"), failedJob(" --expect-in-use 0")
	assert.Regexp(t, `(?s)^0\n.*1 succeeded`, transcript("job retry --wait "+free+deployedLate("n3")))
	provisionAll(t, "n3", "deploy")
	assert.Regexp(t, `(?s)^1\n.*Left out`, transcript("job retry --wait "+bounded))
	assert.Regexp(t, `(?s)^0\n.*1 succeeded`, transcript("job retry --wait --expect-in-use 1 "+restated))
}

func TestADumbTerminalIsAskedBeforeADeletionAndAChangeOfManyNodes(t *testing.T) {
	slow.Costly(t)
	conductorWithNodes(t, 60)
	for _, line := range []string{"node maintenance on n[1-60]", "node delete n1"} {
		s := typeCommand(t, line)
		s.question()
		s.press("y\n").end(0)
	}
}
