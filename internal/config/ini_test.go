// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"slices"
	"strings"
	"testing"
	"time"
)

const ironicConf = `# made for Ironic
; and kept

[DEFAULT]
host = c1.example
debug = True
enabled_hardware_types = ipmi,
  fake-hardware
rpc_transport = hidden
my_ip=10.0.0.1

[Conductor]
sync_power_state_interval: 120
workers_pool_size = 8
force_power_state_during_sync = "false"

[database]
connection = mysql+pymysql://ironic:hidden@db/ironic
max_retries = -1

[nova]
password = 0012$$34\$5 # 6
region_name = "Region One"
tenant_name = service
usernam = nova
[ipmi]
min_command_interval = 0.25
[console]
terminal_pid_dir = $state_path/pids
`

// TestIronicsOwnFile: it is read by the rules of oslo.config, and keys for other parts of Ironic are noted without their values.
func TestIronicsOwnFile(t *testing.T) {
	c := mustLoad(t, nil, nil, ironicConf)
	for key, want := range map[string]string{
		"name": "c1.example", "log_level": "debug", "enabled_hardware_types": "ipmi,fake-hardware", "sync_power_state_interval": "2m0s",
		"force_power_state_during_sync": "false", "nova.password": "0012$34$5 # 6", "nova.region_name": "Region One", "nova.project_name": "service", "workers_pool_size": "8",
		"console.terminal_pid_dir": "$state_path/pids",
	} {
		if got := c.String(key); got != want {
			t.Errorf("%s is %q, wanted %q", key, got, want)
		}
	}
	if got := c.Duration("ipmi.min_command_interval"); got != 250*time.Millisecond {
		t.Errorf("ipmi.min_command_interval is %s", got)
	}
	if got := sourceOf(t, c, "name"); got != "file f.yaml" {
		t.Errorf("the source is %q", got)
	}
	notes := c.Notes()
	for _, want := range []string{
		"rpc_transport (line 9) of f.yaml has no effect: Ferrite has no such option",
		"my_ip (line 10) of f.yaml has no effect: Ferrite has no such option",
		"database.connection (line 18), database.max_retries (line 19) of f.yaml have no effect: Ferrite has no such option",
		`nova.usernam (line 25; did you mean "nova.username"?) of f.yaml has no effect: Ferrite knows no such option, nor one of Ironic's`,
		"workers_pool_size has no effect: " + noWorkers,
	} {
		if !slices.Contains(notes, want) {
			t.Errorf("wanted the note %q in\n%s", want, strings.Join(notes, "\n"))
		}
	}
	if len(notes) != 6 || strings.Contains(strings.Join(notes, ""), "hidden") {
		t.Errorf("%d notes:\n%s", len(notes), strings.Join(notes, "\n"))
	}
}

func TestINIErrors(t *testing.T) {
	for text, want := range map[string]string{
		"[DEFAULT]\nauth_strategy = kerberos\n":         `line 2: auth_strategy is "kerberos": wanted one of noauth, http_basic`,
		"[DEFAULT]\nname = a\nname = b\n":               "line 3: name is given twice: it is in line 2 already",
		"[DEFAULT]\nhost = $my_ip\n":                    "line 2: host: holds a $ with a name behind it",
		"[nova]\npassword = a${B}c\n":                   "line 2: nova.password: holds a $ with a name behind it",
		"[DEFAULT]\ndebug = perhaps\n":                  `line 2: log_level is "perhaps"`,
		"[DEFAULT]\nhost\n":                             "line 2: wanted key = value",
		"[DEFAULT]\n= a\n":                              "line 2: wanted key = value",
		"[DEFAULT]\n\n  host = a\n":                     "line 3: begins with a blank",
		"[DEFAULT]\n[nova\n":                            "line 2: wanted a [section]",
		"[DEFAULT]\n[]\n":                               "line 2: wanted a [section]",
		"[api]\nmax_limit = 1000 # the default\n":       `line 2: api.max_limit is "1000 # the default": wanted a whole number`,
		"host = a\n[DEFAULT]\ndebug = true\n":           "or an INI file as Ironic's, which begins with a [section]",
		"[a, b]\n":                                      "wanted YAML of keys and values, like",
		"[DEFAULT]\nsync_power_state_interval = soon\n": "wanted a duration",
	} {
		if _, err := load(t, nil, nil, text); err == nil || !strings.Contains(err.Error(), want) || !strings.HasPrefix(err.Error(), "file f.yaml, line ") {
			t.Errorf("%q: %v; wanted %q", text, err, want)
		}
	}
	mustLoad(t, nil, nil, "[DEFAULT]\n")
}
