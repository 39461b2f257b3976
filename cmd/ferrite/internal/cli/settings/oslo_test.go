// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/config"
	"ferrite/internal/testkit/slow"
)

// readWithOslo prints what oslo.config reads for each site, with the options as Ironic and its libraries define them. An option that
// is not set is left out.
const readWithOslo = `
import json, os, sys
from oslo_config import cfg
from oslo_policy import opts as policy
from oslo_messaging import opts as messaging
from ironic.conf import opts as ironic

def text(value):
    if isinstance(value, dict):
        value = [name + ":" + v for name, v in value.items()]
    if isinstance(value, list):
        return ",".join(filter(None, map(text, value)))
    return str(value).lower() if isinstance(value, bool) else str(value)

known = {getattr(group, "name", group or "DEFAULT") + "." + o.dest: o
         for source in (ironic, policy, messaging) for group, options in source.list_opts() for o in options}
job, results = json.load(sys.stdin), []
for site in job["Sites"]:
    os.environ.clear()
    os.environ.update(pair.split("=", 1) for pair in site["Env"] or [])
    conf, found = cfg.ConfigOpts(), {}
    wanted = [(name, None if name.startswith("DEFAULT") else name.split(".")[0], known[name]) for name in job["Options"]]
    for name, group, o in wanted:
        conf.register_opt(o, group)
    args = [("--config-dir=" if os.path.isdir(path) else "--config-file=") + path for path in site["Paths"]]
    conf(args, default_config_files=[], default_config_dirs=[])
    for name, group, o in wanted:
        value = (conf[group] if group else conf)[o.dest]
        if value is not None and conf.get_location(o.dest, group).location.is_user_controlled:
            found[name] = text(value)
    results.append(found)
json.dump(results, sys.stdout)
`

// sampledOption is an option with the ways in which a file may set it.
type sampledOption struct {
	key     string // Ferrite's
	names   string // Ironic's, and then former and wrong ones
	values  string // separated by bars
	repeats bool   // oslo.config splits a variable for such an option into its letters, so none is generated
}

const sampledTexts = `a|"b c"|'d'|e=f:g|h # i|j$$k|l\$m|5$|"n'|${api.max_limit}x|$default_resource_class-y`

var sampledOptions = []sampledOption{
	{"automated_clean", "conductor.automated_clean DEFAULT.automated_clean conductor.Automated_Clean", "true|False|ON|no|1|0", false},
	{"deploy.erase_devices_priority", "deploy.erase_devices_priority DEFAULT.erase_devices_priority", `0|7|+3|010|"4"|`, false},
	{"api.max_limit", "api.max_limit", "1|20", false},
	{"default_resource_class", "DEFAULT.default_resource_class api.default_resource_class", "gold|a$$b", false},
	{"deploy_kernel", "conductor.deploy_kernel", sampledTexts, false},
	{"kernel_append_params", "pxe.kernel_append_params pxe.pxe_append_params", sampledTexts + "|one\n  two|", false},
	{"sensor_data.workers", "sensor_data.workers conductor.send_sensor_data_workers", "1|2|3|", false},
	{"enabled_hardware_types", "DEFAULT.enabled_hardware_types", "ipmi|ipmi , redfish,|idrac,\n\tipmi|", false},
	{"pxe.ipxe_bootfile_name_by_arch", "pxe.ipxe_bootfile_name_by_arch", "a:b|a : b:c, d: e|", false},
	{"oslo_messaging_rabbit.ssl", "oslo_messaging_rabbit.ssl oslo_messaging_rabbit.rabbit_use_ssl", "true|false", false},
	{"oslo_policy.policy_dirs", "oslo_policy.policy_dirs DEFAULT.policy_dirs conductor.policy_dirs", "a|b|c", true},
	{"oslo_messaging_notifications.driver", "oslo_messaging_notifications.driver DEFAULT.notification_driver", "noop|log|", true},
	{
		"clean_step_priority_override", "conductor.clean_step_priority_override DEFAULT.clean_step_priority_override",
		"deploy.erase_devices:0|deploy.erase_devices: 5, raid.a:1|raid.a:0|", true,
	},
}

func (o sampledOption) name() string { return strings.Fields(o.names)[0] }

// sampledSite is what a conductor is started with.
type sampledSite struct {
	Paths, Env []string
	texts      string // of all files, for a failure's message
}

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func sampleFile(r *rand.Rand) string {
	var file strings.Builder
	for range r.IntN(9) {
		o := oneOf(r, sampledOptions...)
		section, name, _ := strings.Cut(oneOf(r, strings.Fields(o.names)...), ".")
		fmt.Fprintf(&file, "[%s]\n%s", oneOf(r, section, strings.ToUpper(section)), oneOf(r, "", "\n", "# a = b\n", "; c\n"))
		fmt.Fprint(&file, name, oneOf(r, "=", " = ", ": "), oneOf(r, strings.Split(o.values, "|")...), oneOf(r, "\n", " \r\n"))
	}
	return file.String()
}

func sampleSite(t *testing.T, r *rand.Rand) (site sampledSite) {
	f := newSiteFolder(t, "")
	for _, name := range strings.Fields("ironic.conf more.conf d/10.conf d/9.conf d/B.conf d/a.conf d/.hidden.conf d/z.conf.old") {
		text := "[DEFAULT]\ndefault_resource_class = base\n" + sampleFile(r)
		f.write(name, text)
		site.texts += "--- " + name + "\n" + text
	}

	paths := []string{"ironic.conf", "more.conf", "d"}
	for _, i := range r.Perm(len(paths))[r.IntN(len(paths)):] {
		site.Paths = append(site.Paths, filepath.Join(f.dir, paths[i]))
	}

	for _, o := range sampledOptions {
		value := oneOf(r, strings.Split(o.values, "|")...)
		if r.IntN(6) == 0 && !o.repeats && !strings.Contains(value, `"`) {
			site.Env = append(site.Env, "OS_"+strings.ToUpper(strings.Replace(o.name(), ".", "__", 1))+"="+value)
		}
	}
	site.Env = append(site.Env, oneOf(r, "OS_CLOUD=a", "OS_DEFAULT__AUTOMATED_CLEAN=true", "OS_DEFAULT__POLICY_DIRS=x"))
	return site
}

func TestFilesFoldersAndVariablesAreReadAsByOsloConfig(t *testing.T) {
	slow.Test(t, "it needs Debian's python3-ironic, with oslo.config")
	if exec.CommandContext(t.Context(), "/usr/bin/python3", "-c", "import ironic, oslo_config").Run() != nil {
		t.Skip("python3-ironic is not installed")
	}

	var job struct {
		Options []string
		Sites   []sampledSite
	}
	for _, o := range sampledOptions {
		job.Options = append(job.Options, o.name())
	}
	for seed := range slow.Size[uint64](500, 100) {
		job.Sites = append(job.Sites, sampleSite(t, rand.New(rand.NewPCG(seed, 1))))
	}
	input, err := json.Marshal(job)
	require.NoError(t, err)

	var complaints bytes.Buffer
	python := exec.CommandContext(t.Context(), "/usr/bin/python3", "-c", readWithOslo)
	python.Stdin = bytes.NewReader(input)
	python.Stderr = &complaints
	output, err := python.Output()
	require.NoError(t, err, complaints.String())
	var theirs []map[string]string
	require.NoError(t, json.Unmarshal(output, &theirs))

	for seed, site := range job.Sites {
		s, err := config.Read(nil, site.Env, ReadFiles(site.Paths)...)
		require.NoError(t, err, "seed %d: %+v", seed, site)

		ours := map[string]string{}
		for _, o := range sampledOptions {
			if s.Given(o.key) {
				ours[o.name()] = s.String(o.key)
			}
		}
		require.Equal(t, theirs[seed], ours, "seed %d: %+v", seed, site)
	}
}
