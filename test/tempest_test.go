// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack/keystone/keystonetest"
	"ferrite/test/internal/rabbitmq"
)

// outdated are tests of plugin 2.5.0 that must fail. They expect that the volumes of a powered-on node in state enroll cannot be
// deleted, which later Ironic allows (spec conductor-rpc.md).
var outdated = []string{"test_delete_volume_connector_error", "test_delete_volume_target_error"}

// TestTempest runs ironic_tempest_plugin.tests.api as a system admin, under a policy file. Only tests that need Neutron may be skipped.
func TestTempest(t *testing.T) {
	if os.Getenv("TEMPEST") == "" {
		t.Skip("run by make tempest")
	}
	broker := rabbitmq.Start(t, "")
	bus := rabbitmq.Settings(t, broker.URL(), "")
	listener := rabbitmq.Listen(t, bus, rabbitmq.Topic)

	policy, err := filepath.Abs("testdata/tempest/policy.yaml")
	require.NoError(t, err)

	// Ironic is tested with an agent ramdisk. No test boots it.
	s, k := newKeystoneSite(t, "--transport-url", broker.URL(), "--oslo-messaging-notifications-driver", "messagingv2",
		"--deploy-kernel", "file:///unused/kernel", "--deploy-ramdisk", "file:///unused/ramdisk",
		"--oslo-policy-policy-file", policy)

	reader := runAs(t, binary, []string{"FERRITE_API_TOKEN=" + k.Token("reader@system")}, "policy", "explain", "reader@system", "list", "--api", s.api)
	require.Equal(t, 1, reader.exit())
	require.Contains(t, reader.out.String(), "the site's policy")

	dir := t.TempDir()
	fill := strings.NewReplacer("@DIR@", dir, "@KEYSTONE@", k.URL, "@PASSWORD@", keystonetest.Password)
	for _, name := range []string{"tempest.conf", "accounts.yaml"} {
		text, err := os.ReadFile(filepath.Join("testdata/tempest", name))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(fill.Replace(string(text))), 0o600))
	}
	c := exec.CommandContext(t.Context(), python, "-W", "ignore", "-m", "unittest", "discover", "-v", "-s", "ironic_tempest_plugin.tests.api")
	c.Dir, c.Env = dir, []string{"HOME=" + dir, "TEMPEST_CONFIG_DIR=" + dir}
	out, err := c.CombinedOutput()
	var failed []string
	for _, m := range regexp.MustCompile(`(?m)^(?:FAIL|ERROR): (\S+)`).FindAllStringSubmatch(string(out), -1) {
		failed = append(failed, m[1])
	}
	require.ElementsMatch(t, outdated, failed, "%v\n%s", err, out)
	t.Log("failed as expected:", failed)

	for _, skip := range regexp.MustCompile(`.*\.\.\. skipped.*`).FindAllString(string(out), -1) {
		t.Log(skip)
		assert.Contains(t, skip, "Neutron")
	}
	summary := regexp.MustCompile(`(?s)Ran (\d+) tests.*`).FindStringSubmatch(string(out))
	require.NotNil(t, summary, "%s", out)
	t.Log(summary[0])
	ran, _ := strconv.Atoi(summary[1])
	assert.Greater(t, ran, 200)
	listener.Await("baremetal.node.create.end", "baremetal.port.delete.end", "baremetal.node.power_set.end")
}
