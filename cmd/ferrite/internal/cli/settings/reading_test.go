// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/config"
)

// siteFolder has a site's ironic.conf, and is its data folder too.
type siteFolder struct {
	t   *testing.T
	dir string
}

func newSiteFolder(t *testing.T, conf string, emptyFiles ...string) siteFolder {
	f := siteFolder{t, t.TempDir()}
	f.write("ironic.conf", conf)
	for _, name := range emptyFiles {
		f.write(name, "")
	}
	return f
}

func (f siteFolder) write(name, text string) {
	path := filepath.Join(f.dir, name)
	require.NoError(f.t, os.MkdirAll(filepath.Dir(path), 0o700))
	require.NoError(f.t, os.WriteFile(path, []byte(text), 0o600))
}

func (f siteFolder) load(args ...string) (*config.Config, error) { return Load(f.command(args...)) }

func (f siteFolder) command(args ...string) *cobra.Command {
	c := &cobra.Command{Use: "serve"}
	Bind(c)
	require.NoError(f.t, c.ParseFlags(append(args, "--data-dir", f.dir, "--config", filepath.Join(f.dir, "ironic.conf"))))
	return c
}

// start returns settings that a conductor starts with.
func (f siteFolder) start(args ...string) *config.Config {
	s, err := f.load(args...)
	require.NoError(f.t, err)
	_, err = Conductor(s, version)
	require.NoError(f.t, err)
	return s
}

func TestWhatFerriteLacksIsNamedExactly(t *testing.T) {
	s := newSiteFolder(t, "[DEFAULT]\nenabled_hardware_types = ilo,ipmi,snmp\n"+
		"enabled_deploy_interfaces = direct,ansible,autodetect,bootc,custom-agent,fake,noop,ramdisk\n"+
		"[inspector]\nhooks = $default_hooks,one,memory,two").start()

	var named []string
	for _, loss := range s.Losses() {
		what, _, _ := strings.Cut(loss, " (")
		named = append(named, what)
	}
	assert.ElementsMatch(t, []string{
		"ilo, snmp in enabled_hardware_types", "ansible in enabled_deploy_interfaces", "one, two in inspector.hooks",
	}, named)
}

func TestIronicsUnusableBrokerDoesNotStopTheStart(t *testing.T) {
	const usable = "rabbit://u:Zq9@127.0.0.1/\n[oslo_messaging_rabbit]\n"
	for _, rest := range []string{
		"rabbit://u:Zq9/Zq9@127.0.0.1/",
		"rabbit://u:Zq9,Zq9@127.0.0.1/",
		usable + "ssl = true\nssl_ca_file = absent.pem",
		usable + "rabbit_quorum_queue = true\namqp_auto_delete = true",
	} {
		f := newSiteFolder(t, "[oslo_messaging_notifications]\ndriver = messagingv2\ntransport_url = "+rest)
		s := f.start()
		cfg, err := Conductor(s, version)
		require.NoError(t, err)
		assert.True(t, cfg.Rabbit.Suspended(), rest)

		warnings := BrokerWarnings(s)
		require.Len(t, warnings, 1)
		assert.NotContains(t, warnings[0], "Zq9")

		driver, _ := config.Find("oslo_messaging_notifications.driver")
		s, err = f.load("--"+driver.Flag(), "messagingv2")
		require.NoError(t, err)
		_, err = Conductor(s, version)
		require.Error(t, err, "Ferrite's own sources stay strict")
	}
}
