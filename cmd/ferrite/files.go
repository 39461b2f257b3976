// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"

	"ferrite/conductor"
	"ferrite/internal/config"
	"ferrite/internal/textfile"
)

// fileLook lists the unusable content of a file that a setting names.
type fileLook struct {
	setting, file string
	remarks       []textfile.Remark
	err           error // the whole file is unusable
}

// lookAtFiles validates the files of users and certificates, whose bad entries may be skipped, and those of rules.
func lookAtFiles(s *config.Config) []fileLook {
	users := func(file string) ([]textfile.Remark, error) {
		_, remarks, err := textfile.ReadUsers(file)
		return remarks, err
	}
	var out []fileLook
	for _, f := range []struct {
		setting string
		read    func(string) ([]textfile.Remark, error)
	}{
		{"htpasswd_file", users},
		{"roles_file", func(file string) ([]textfile.Remark, error) { return nil, conductor.CheckRoles(file) }},
		{"keystone_authtoken.cafile", textfile.Unread},
		{"nats_htpasswd_file", users},
		{"api_tls_cert", textfile.Unread},
		{"tls_ca", textfile.Unread},
		{"tls_cert", textfile.Unread},
		{"trait_based_networking_config_file", func(file string) ([]textfile.Remark, error) { return nil, conductor.CheckNetworkTraits(file) }},
		{"nova.cafile", textfile.Unread},
		{"inspection_rules.built_in_rules", func(file string) ([]textfile.Remark, error) {
			_, err := conductor.BuiltInRules(file)
			return nil, err
		}},
	} {
		file := s.String(f.setting)
		if file == "" || (f.setting == "htpasswd_file" || f.setting == "roles_file") && s.String("auth_strategy") != "http_basic" {
			continue
		}
		remarks, err := f.read(file)
		if err != nil {
			err = fmt.Errorf("%s: %w", f.setting, err)
		}
		out = append(out, fileLook{f.setting, file, remarks, err})
	}
	return out
}

// checkFiles runs lookAtFiles at startup, so that a bad file stops the conductor before it takes part in the cluster.
func checkFiles(s *config.Config) ([]fileLook, error) {
	looks := lookAtFiles(s)
	for _, l := range looks {
		if l.err != nil {
			return nil, usageError{l.err}
		}
	}
	return looks, nil
}
