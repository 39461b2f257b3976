// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// awaitKeys polls the state of the cluster key until it has a field, or no longer has it.
func (s *site) awaitKeys(field string, present bool) (status map[string]any) {
	s.t.Helper()
	testwait.Until(s.t, "the field "+field+" of the key's state to change", func() bool {
		code, doc, err := s.try("GET", "/v1/x/secrets", nil)
		status = doc
		return err == nil && code == http.StatusOK && (doc[field] != nil) == present
	})
	return status
}

// backupWithKey takes a backup, and requires that a copy of the key file from that moment opens it.
func (s *site) backupWithKey(keyFile string) (backup, keyCopy string) {
	s.t.Helper()
	backup = filepath.Join(s.t.TempDir(), "backup")
	require.NotContains(s.t, must(s.t, "restoring it needs", "backup", backup, "--api", s.api), "Warning")
	keyCopy = backup + ".key"
	joinKeyFiles(s.t, keyCopy, keyFile)
	must(s.t, "all decrypted with the given key", "verify", backup, "--cluster-key-file", keyCopy)
	return backup, keyCopy
}

// joinKeyFiles writes the keys of some files into one.
func joinKeyFiles(t *testing.T, to string, from ...string) {
	t.Helper()
	var all []byte
	for _, file := range from {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		all = append(all, text...)
	}
	require.NoError(t, os.WriteFile(to, all, 0o600))
}

// forbidReplacing keeps a conductor from writing its key file, even if it runs as root.
func forbidReplacing(t *testing.T, file string) (allow func()) {
	require.NoError(t, os.MkdirAll(filepath.Join(file+".new", "in the way"), 0o700))
	return func() { require.NoError(t, os.RemoveAll(file+".new")) }
}

// requireStallReported requires that doctor names the cause of a stalled rotation.
func (s *site) requireStallReported(cause string) {
	s.t.Helper()
	out, _ := command(s.t, "doctor", "-o", "json", "--api", s.api, "--data-dir", s.dir, "--nats-listen", s.nats)
	require.Regexp(s.t, "it is stalled: .*"+cause, out)
}

// useOwnKeyFile gives a member of an ensemble a file of its own, with the keys of these files.
func (s *site) useOwnKeyFile(from ...string) {
	file := filepath.Join(s.t.TempDir(), "key")
	joinKeyFiles(s.t, file, from...)
	s.args[slices.Index(s.args, "--cluster-key-file")+1] = file
}

func (s *site) flagValue(flag string) string { return s.args[slices.Index(s.args, flag)+1] }

// installerFlags let a conductor serve installers from a bootFolder.
func installerFlags(t *testing.T, folder string) []string {
	return []string{
		"--boot-listen", fmt.Sprint("127.0.0.1:", freePort(t, "tcp")), "--boot-folders", folder,
		"--automated-clean=false", "--deploy-installer-settle-time", "1s",
	}
}

// manageRedfish enrolls a machine that boots from the network, and makes it manageable.
func (s *site) manageRedfish(name string, driverInfo map[string]any, mac string) {
	s.t.Helper()
	created := s.expect(http.StatusCreated, "POST", "/v1/nodes", map[string]any{
		"name": name, "driver": "redfish", "driver_info": driverInfo, "boot_interface": "ipxe", "deploy_interface": "direct",
	})
	s.expect(http.StatusCreated, "POST", "/v1/ports", map[string]any{"node_uuid": created["uuid"], "address": mac})
	s.expect(http.StatusAccepted, "PUT", "/v1/nodes/"+name+"/states/provision", map[string]any{"target": "manage"})
	s.await(name, map[string]any{"provision_state": "manageable", "reservation": nil})
}

// beginInstaller deploys a manageable node, and returns when it waits for the installer.
func (s *site) beginInstaller(name, folder, kickstart string) {
	s.t.Helper()
	s.expect(http.StatusAccepted, "PUT", "/v1/nodes/"+name+"/states/provision", map[string]any{"target": "provide"})
	s.await(name, map[string]any{"provision_state": "available", "reservation": nil})
	s.expect(http.StatusAccepted, "POST", "/v1/x/nodes/"+name+"/deploy", map[string]any{"installer": map[string]any{
		"kernel": "file://" + folder + "/kernel", "initrd": "file://" + folder + "/ramdisk",
		"kernel_arguments": "inst.ks=__FERRITE_ANSWER_URL__", "answer_file": []byte(kickstart),
	}})
	s.await(name, map[string]any{"provision_state": "wait call-back"})
}

// bootFolder has the files of a bootSite.
func bootFolder(t *testing.T) string {
	folder := t.TempDir()
	for _, name := range []string{"kernel", "ramdisk"} {
		require.NoError(t, os.WriteFile(filepath.Join(folder, name), []byte(name), 0o600))
	}
	return folder
}

func TestRotationsLeaveABootingMachineItsCD(t *testing.T) { // L3
	t.Parallel()
	b := newBootSite(t, bootFolder(t), "redfish-virtual-media")
	must(t, "nothing is encrypted with", "secrets", "rotate", "--api", b.api) // the URL is not of the start's key
	b.move("inspect", "inspect wait", nil)
	testwait.Until(t, "the CD", func() bool { return b.cd() != "" })
	cd := b.cd()

	must(t, "nothing is encrypted with", "secrets", "rotate", "--api", b.api)
	b.request(http.StatusOK, "HEAD", cd, nil)
}

func TestABackupNamesTheFileThatHasItsKey(t *testing.T) { // L3
	t.Parallel()
	key, fresh := newKey(t), newKey(t)
	forbidReplacing(t, key)
	s := newSite(t, "--cluster-key-file", key)
	s.backupWithKey(key)

	must(t, "start the conductor with", "secrets", "rotate", "--new-key-file", fresh, "--api", s.api)
	must(t, "keep "+fresh+" too", "backup", filepath.Join(t.TempDir(), "backup"), "--api", s.api)
}
