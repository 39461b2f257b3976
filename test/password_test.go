// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

const factoryPassword = "planted-factory-1"

// passwordStops are the places before and after each commit of a change of the password. Its effects are a login, the change,
// a pause, which sends nothing, and the proof.
func passwordStops() []string {
	return []string{
		"before-intent 1", "after-intent 1",
		"before-send 1", "after-reply 1", "before-send 2", "after-reply 2", "after-reply 3", "before-send 3", "after-reply 4",
		"after-result 1",
	}
}

// TestPasswordFailpoints kills the conductor before and after each commit and each call of a change of the password. Each ends well without
// an operator, and no password shows anywhere (S26, L3).
func TestPasswordFailpoints(t *testing.T) {
	t.Parallel()
	stops, home := passwordStops(), t.TempDir()
	refuser := len(stops)
	farm, file := newFarm(t, len(stops)+1, "--password", factoryPassword), filepath.Join(home, "failpoint")
	farm.put(refuser, map[string]any{"password_fault": "refuses"})
	s := &site{t: t, dir: t.TempDir(), bin: killable(t), env: []string{"FAILPOINTS_FILE=" + file}, args: []string{"--log-level", "debug"}}
	s.api, s.nats = fmt.Sprintf("http://127.0.0.1:%d", freePort(t, "tcp")), fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
	s.start()
	heard, shown := s.listen(), map[string]string{}

	var lines, uuids []string
	for i := range refuser + 1 {
		info := farm.driverInfo(i)
		info["ipmi_password"] = factoryPassword
		code, doc := s.call("POST", "/v1/nodes", map[string]any{"driver": "ipmi", "name": fmt.Sprint("n", i), "driver_info": info})
		require.Equal(t, http.StatusCreated, code, doc)
		uuids = append(uuids, doc["uuid"].(string))
	}
	for i, stop := range stops {
		lines = append(lines, stop+" "+uuids[i])
	}
	require.NoError(t, os.WriteFile(file, []byte(strings.Join(lines, "\n")), 0o600))

	keyFile, all := filepath.Join(home, "key"), fmt.Sprintf("n[0-%d]", refuser)
	require.NoError(t, os.WriteFile(keyFile, []byte(strings.Repeat("A", 43)+"="), 0o600))
	list := run(t, "bmc", "password", all, "--key-file", keyFile)
	require.Zero(t, list.exit())
	secrets := []string{factoryPassword}
	for line := range strings.Lines(list.out.String()) {
		if name, password, isRow := strings.Cut(strings.TrimSpace(line), ","); isRow && name != "name" {
			secrets = append(secrets, password)
		}
	}
	require.Len(t, secrets, refuser+2)

	command := run(t, "node", "bmc-password", all, "--key-file", keyFile, "--api", s.api)
	for i, stop := range stops {
		testwait.Until(t, "a node at "+stop, func() bool { _, err := os.Stat(file + "." + uuids[i]); return err == nil })
	}
	s.showAll(shown, "during", uuids)
	s.p.kill()
	shown["the first log"] = s.p.out.String()
	require.NoError(t, os.Remove(file))
	s.start()

	// The first two requests were never answered. Of these, only the one that was not committed has to be repeated.
	repeat := run(t, "node", "bmc-password", "n0", "--key-file", keyFile, "--api", s.api)
	for i, stop := range stops {
		testwait.Until(t, "the end after "+stop, func() bool {
			info, _ := s.node(uuids[i])["driver_internal_info"].(map[string]any)
			return info["bmc_login_key"] != nil || info["bmc_login_change"] == "failed" || info["bmc_login_change"] == "unproven"
		})
		assert.Nil(t, s.node(uuids[i])["last_error"], stop)
		account := farm.get(i)
		assert.Equal(t, secrets[i+1], account["password"], stop)
		assert.EqualValues(t, 1, account["password_changes"], stop)
		assert.LessOrEqual(t, account["refused_logins"], 1.0, stop)
		assert.Empty(t, farm.commands(i), stop)
		s.call("PUT", "/v1/nodes/"+uuids[i]+"/states/provision", map[string]any{"target": "manage"})
	}
	for _, uuid := range uuids[:refuser] {
		s.await(uuid, provision("manageable")) // the stored password works
	}
	assert.Zero(t, repeat.exit(), repeat.out.String())
	assert.Equal(t, 1, command.exit())
	assert.Contains(t, command.out.String(), fmt.Sprintf("changed: n[2-%d]", refuser-1))
	assert.Contains(t, command.out.String(), "the old one still works")

	s.showAll(shown, "after", uuids)
	shown["the second log"], shown["the command"] = s.p.out.String(), command.out.String()
	heard.mu.Lock()
	for _, m := range heard.all {
		shown["notifications"] += string(m.Data)
	}
	heard.mu.Unlock()
	require.NotEmpty(t, shown["notifications"])
	s.showInvalidRequests(shown, secrets[1])
	s.showFiles(shown)
	for where, text := range shown {
		for _, secret := range secrets {
			if strings.Contains(text, secret) {
				t.Errorf("%s has a password", where)
			}
		}
	}
}

// showAll collects what the API and a support bundle tell.
func (s *site) showAll(shown map[string]string, when string, uuids []string) {
	paths := []string{"/v1/nodes/detail", "/v1/x/bulk", "/v1/x/fleet?fields=bmc_password_key,bmc_password_set_at,last_error"}
	for _, uuid := range uuids {
		paths = append(paths, "/v1/nodes/"+uuid+"/history?detail=true", "/v1/x/nodes/"+uuid+"/timeline")
	}
	for _, path := range paths {
		code, doc := s.call("GET", path, nil)
		require.Equal(s.t, http.StatusOK, code, "%s: %v", path, doc)
		shown[when+" "+path] = fmt.Sprint(doc)
	}

	folder := s.t.TempDir()
	log, bundle := filepath.Join(folder, "log"), filepath.Join(folder, "bundle.tar.gz")
	require.NoError(s.t, os.WriteFile(log, []byte(s.p.out.String()), 0o600))
	p := run(s.t, "support-bundle", bundle, "--name", "c1", "--data-dir", s.dir, "--api-listen", strings.TrimPrefix(s.api, "http://"), "--log-file", log)
	require.Zero(s.t, p.exit(), p.out.String())
	for name, text := range unpack(s.t, bundle) {
		shown[when+" bundle "+name] = text
	}
}

func (s *site) showInvalidRequests(shown map[string]string, password string) {
	for i, body := range []any{
		password,
		map[string]any{"password": password},
		map[string]any{"password": password + "xx", "key": "k"},
		map[string]any{"password": password + "\n", "key": "k"},
		map[string]any{"password": "7 chars", "key": "k"},
		map[string]any{"password": []string{password}, "key": "k"},
		map[string]any{"password": password, "key": password},
		map[string]any{"password": password, "key": "k", password: true},
	} {
		code, doc := s.call("PUT", "/v1/x/nodes/n0/bmc-password", body)
		assert.Equal(s.t, http.StatusBadRequest, code, "request %d", i)
		shown[fmt.Sprint("refusal ", i)] = fmt.Sprint(doc)
	}
	shown["the log of refusals"] = s.p.out.String()
}

// showFiles stops the conductor, and collects its data folder.
func (s *site) showFiles(shown map[string]string) {
	s.p.kill()
	hasKey := false
	require.NoError(s.t, filepath.WalkDir(s.dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		shown[path] = string(data)
		hasKey = hasKey || strings.Contains(shown[path], "bmc_login_key")
		return err
	}))
	assert.True(s.t, hasKey, "the records are not readable, so the search proves nothing")
}

// A repeat must not go on to other machines of a model that has garbled its password, and a new name means a new password (S26).
func TestARepeatedPasswordChangeMindsWhatWentBefore(t *testing.T) {
	t.Parallel()
	farm := newFarm(t, 3, "--password", factoryPassword)
	farm.put(1, map[string]any{"password_fault": "garbles"})
	s := &site{t: t, dir: t.TempDir()}
	s.api, s.nats = fmt.Sprintf("http://127.0.0.1:%d", freePort(t, "tcp")), fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
	s.start()
	for i := range 3 {
		info := farm.driverInfo(i)
		info["ipmi_password"] = factoryPassword
		code, doc := s.call("POST", "/v1/nodes", map[string]any{"driver": "ipmi", "name": fmt.Sprint("n", i), "driver_info": info})
		require.Equal(t, http.StatusCreated, code, doc)
	}
	keyFile := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(keyFile, []byte(strings.Repeat("A", 43)+"="), 0o600))
	change := func(targets string) string {
		command := run(t, "node", "bmc-password", targets, "--key-file", keyFile, "--api", s.api)
		command.exit()
		return command.out.String()
	}

	assert.Regexp(t, `(?s)changed: n2.*n1 failed: The BMC has refused both`, change("n[1-2]"))
	assert.Contains(t, change("n[0-1]"), "n0 failed: not asked")
	assert.Equal(t, factoryPassword, farm.get(0)["password"])

	assert.Contains(t, change("n2"), "confirmed: n2")
	require.Zero(t, run(t, "node", "set", "n2", "name=web", "--api", s.api).exit())
	assert.Contains(t, change("web"), "changed: web")
}
