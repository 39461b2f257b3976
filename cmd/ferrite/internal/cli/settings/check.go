// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"errors"
	"fmt"
	"io/fs"

	"ferrite/cluster/clusterkey"
	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/httpapi/sso"
	"ferrite/internal/config"
	"ferrite/internal/text/textfile"
)

// FileCheck lists the unusable content of a file that a setting names.
type FileCheck struct {
	Setting, File string
	Remarks       []textfile.Remark
	Err           error // the whole file is unusable
}

// InspectFiles reads the files that the start of a conductor reads, apart from those that Conductor has read.
func InspectFiles(s *config.Config) []FileCheck {
	users := func(file string) ([]textfile.Remark, error) {
		_, remarks, err := textfile.ReadUsers(file)
		return remarks, err
	}
	var company sso.Settings
	s.Fill(&company)
	var out []FileCheck
	for _, f := range []struct {
		Setting string
		read    func(string) ([]textfile.Remark, error)
	}{
		{"htpasswd_file", users},
		{"roles_file", func(file string) ([]textfile.Remark, error) { return nil, conductor.CheckRoles(file) }},
		{"keystone_authtoken.cafile", func(file string) ([]textfile.Remark, error) {
			if _, err := textfile.Roots(file); err != nil && s.String("auth_strategy") == "keystone" {
				return nil, err
			}
			return textfile.Unread(file)
		}},
		{"oidc.issuer", func(string) ([]textfile.Remark, error) { return nil, sso.CheckURL(company.Issuer) }},
		{"oidc.roles_file", func(string) ([]textfile.Remark, error) {
			_, err := conductor.CompanyIssuers(company)
			return nil, err
		}},
		{"oidc.cafile", func(file string) ([]textfile.Remark, error) {
			if _, err := textfile.Certificates(file); err != nil {
				return nil, err
			}
			return textfile.Unread(file)
		}},
		{"nats_htpasswd_file", users},
		{"api_tls_cert", textfile.Unread},
		{"boot_tls_cert", textfile.Unread},
		{"tls_ca", textfile.Unread},
		{"tls_cert", textfile.Unread},
		{"trait_based_networking_config_file", func(file string) ([]textfile.Remark, error) { return nil, conductor.CheckNetworkTraits(file) }},
		{"nova.cafile", textfile.Unread},
		{"glance.cafile", textfile.Unread},
		{"neutron.cafile", textfile.Unread},
		{"cinder.cafile", textfile.Unread},
		{"agent.api_ca_file", textfile.Unread},
		{"tftp_listen", func(string) ([]textfile.Remark, error) {
			return nil, conductor.CheckBootPrograms(s.Strings("boot_folders"), s.Strings("pxe.ipxe_bootfile_name_by_arch"))
		}},
		{"inspector.known_accelerators", func(file string) ([]textfile.Remark, error) { return nil, conductor.CheckAccelerators(file) }},
		{"inspection_rules.built_in_rules", func(file string) ([]textfile.Remark, error) {
			_, _, err := conductor.BuiltInRules(file)
			return nil, err
		}},
	} {
		file := s.String(f.Setting)
		if file == "" || !hasEffect(s, f.Setting) {
			continue
		}
		remarks, err := f.read(file)
		if err != nil {
			err = fmt.Errorf("%s: %w", f.Setting, err)
		}
		out = append(out, FileCheck{f.Setting, file, remarks, err})
	}
	return out
}

// hasEffect reports whether the settings use the method of authentication to which a setting belongs, if it belongs to one.
func hasEffect(s *config.Config, setting string) bool {
	switch setting {
	case "htpasswd_file", "roles_file":
		return s.String("auth_strategy") == "http_basic"
	case "oidc.roles_file", "oidc.cafile":
		return s.String("oidc.issuer") != ""
	default:
		return true
	}
}

// CheckFiles runs InspectFiles at startup, so that a bad file stops the conductor before it takes part in the cluster. A bad
// oidc.roles_file does not, because the local admin must get in: its error stays in the list.
func CheckFiles(s *config.Config) ([]FileCheck, error) {
	looks := InspectFiles(s)
	for _, l := range looks {
		if l.Err != nil && l.Setting != "oidc.roles_file" {
			return nil, cmdutil.Usage(l.Err)
		}
	}
	if s.String("cluster_key_file") == "" {
		if err := clusterkey.CheckFolder(s.String("data_dir")); err != nil && !errors.Is(err, fs.ErrPermission) { // the folder is the service's own
			return nil, err
		}
	}
	return looks, nil
}

// BrokerWarnings describes where notifications would not go as they do with Ironic.
func BrokerWarnings(s *config.Config) []string {
	var c conductor.Config
	s.Fill(&c.Rabbit)
	tolerateBrokerFlaw(s, &c)

	all := c.Rabbit.Warnings()
	if c.Rabbit.Flaw != nil {
		all = append(all, "notifications go only to NATS until the settings for RabbitMQ are corrected: "+c.Rabbit.Flaw.Error())
	}
	return all
}

// RuleFlaws describes the built-in inspection rules that can never work. A conductor starts with them, and warns.
func RuleFlaws(s *config.Config) []string {
	_, flaws, _ := conductor.BuiltInRules(s.String("inspection_rules.built_in_rules")) // InspectFiles reports a file that cannot be used
	return flaws
}
