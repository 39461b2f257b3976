// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestARestrictionWithoutEffectIsReported(t *testing.T) {
	for text, want := range map[string]string{
		"[api]\nenable_ssl_api = True":                                               "line 2: api.enable_ssl_api is a restriction",
		"[api]\nenable_ssl_api = False":                                              "",
		"[api]\nenable_ssl_api = True\n[DEFAULT]\napi_tls_cert = c\napi_tls_key = k": "",
		"[conductor]\ndisallowed_deployment_boot_modes = bios":                       "disallowed_deployment_boot_modes",
		"[conductor]\ndisallowed_deployment_boot_modes =":                            "",
		"[oslo_policy]\npolicy_file = $state_path/policy.yaml":                       "docs/policy.md",
		"[agent]\nallow_md5_checksum = false":                                        "MD5",
		"[agent]\nallow_md5_checksum = true\nverify_ca = True\nrequire_tls = True":   "",
		"[agent]\nverify_ca = /etc/ca.pem":                                           "agent.verify_ca",
		"[api]\nmax_json_body_size = 64":                                             "1 MB",
		"[api]\nmax_json_body_size = 2048\nrestrict_lookup = True\napi_workers = 4":  "",
		"[conductor]\nverify_step_priority_override = management.clear_job_queue:90": "",
		"[conductor]\nverify_step_priority_override = management.clear_job_queue:0":  "verify steps",
		"[conductor]\nfile_url_allowed_paths = /a, /b\nboot_folders = /b/c":          "",
		"[conductor]\nfile_url_allowed_paths = /a, /b\nboot_folders = /bc":           "boot_folders",
		"vnc.enabled: false": "enabled_console_interfaces",
		"vnc.enabled: false\nenabled_console_interfaces: no-console": "",
		"": "",
	} {
		got := mustLoad(t, nil, nil, text).Unenforced()
		if want == "" {
			assert.Empty(t, got, text)
		} else if assert.Len(t, got, 1, text) {
			assert.Contains(t, got[0], want)
		}
	}
}

func TestNoRestrictionIsListedThatFerriteApplies(t *testing.T) {
	for _, r := range restrictions {
		for _, key := range r.keys {
			o, _, ours := inFile(key)
			assert.False(t, ours && o.Note == "", "%s is a setting: remove its row", key)
		}
	}
}
