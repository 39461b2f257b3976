// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"ferrite/cluster/certs"
	"ferrite/cluster/clusterkey"
	"ferrite/internal/config"
	"ferrite/persistence/datadir"

	"golang.org/x/crypto/bcrypt"
)

// Ports of a new cluster. That of the NATS routes is fixed so that a firewall can name it.
const (
	portAPI    = "6385"
	portGossip = "7946"
	portRoutes = "7949"
	portNATS   = "4222"
)

// Plan describes a new cluster.
type Plan struct {
	Hosts    []Host   // from ParseHosts
	User     string   // the first admin
	Password string   // "" = a random one
	Keys     [][]byte // cluster keys of existing data; nil = a new key

	MaxTeardowns *int // max_teardowns_per_hour; nil = it is not set

	Sites  map[string]Site // by the name of each host; nil = the site is new
	NoUser bool            // the Sites have their own sign-in
}

var userForm = regexp.MustCompile(`^\w[\w.@-]{0,63}$`)

// Write creates dir with a folder for each host, and admin.env and ca.pem for clients. A host's files belong in /etc/ferrite;
// those of a loopback host work where they are.
func (p Plan) Write(dir string) error {
	if !userForm.MatchString(p.User) {
		return fmt.Errorf("--user is %q: wanted up to 64 letters, digits, dots, @, - and _", p.User)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	p.Password = cmp.Or(p.Password, rand.Text())
	hash, err := bcrypt.GenerateFromPassword([]byte(p.Password), bcrypt.DefaultCost)
	if err != nil {
		return fmt.Errorf("--password-file: %w", err)
	}
	files := map[string][]byte{"cluster_key_file": keyText(p.Keys)}
	if !p.NoUser {
		files["htpasswd_file"] = fmt.Appendf(nil, "%s:%s\n", p.User, hash)
		files["roles_file"] = fmt.Appendf(nil, "# USER:reader, USER:operator or USER:admin. Other users have no access.\n%s:admin\n", p.User)
	}
	if len(p.Keys) == 0 {
		files["cluster_key_file"] = []byte(clusterkey.New() + "\n")
	}
	if files["tls_ca"], files["tls_ca_key"], err = certs.NewAuthority(); err != nil {
		return err
	}
	return createFolder(dir, func(tmp string) error {
		trusted := files["tls_ca"]
		for _, h := range p.Hosts {
			settings, home := p.settings(h), filepath.Dir(config.SystemFile)
			if h.Loopback() {
				home = filepath.Join(dir, h.Name)
				settings["data_dir"], settings["nats_listen"] = filepath.Join(home, "data"), h.at(portNATS)
			}

			site := p.Sites[h.Name]
			trusted = slices.Concat(trusted, site.Trust)
			if err := site.write(filepath.Join(tmp, h.Name), home, settings); err != nil {
				return err
			}

			comment := "Settings of conductor " + h.Name + `. "ferrite config show --effective" lists all.`
			if err := writeHost(filepath.Join(tmp, h.Name), home, comment, settings, files); err != nil {
				return err
			}
		}
		return errors.Join(
			datadir.WriteFile(filepath.Join(tmp, "ca.pem"), trusted),
			datadir.WriteFile(filepath.Join(tmp, "admin.env"), p.environment(filepath.Join(dir, "ca.pem"))))
	})
}

func (p Plan) settings(h Host) map[string]string {
	var peers []string
	for _, peer := range p.Hosts {
		peers = append(peers, peer.at(portGossip))
	}
	settings := map[string]string{
		"name": h.Name, "data_dir": config.SystemDataDir,
		"gossip_listen": h.at(portGossip), "nats_routes_listen": h.at(portRoutes),
		"join": strings.Join(peers, ","), "bootstrap_expect": strconv.Itoa(len(peers)),
	}
	if p.Sites == nil {
		maps.Copy(settings, map[string]string{
			"api_listen": h.at(portAPI), "api_tls_auto": "true", "auth_strategy": "http_basic", "allow_join": "true",
			"prefer_console_and_rescue": "true", "notification_level": "info",
		})
	}
	if p.MaxTeardowns != nil {
		settings["max_teardowns_per_hour"] = strconv.Itoa(*p.MaxTeardowns)
	}
	return settings
}

// environment is a shell script that signs in both ferrite and Ironic's baremetal client.
func (p Plan) environment(ca string) (script []byte) {
	var urls []string
	for _, h := range p.Hosts {
		urls = append(urls, cmp.Or(p.Sites[h.Name].API, "https://"+h.at(portAPI)))
	}

	variables := [][2]string{{"FERRITE_API", strings.Join(slices.Compact(urls), ",")}, {"FERRITE_API_CA", ca}}
	if !p.NoUser {
		variables = append(variables, [][2]string{{"FERRITE_API_USER", p.User}, {"FERRITE_API_PASSWORD", p.Password}}...)
	}

	baremetal := [][2]string{
		{"OS_AUTH_TYPE", "http_basic"},
		{"OS_ENDPOINT", urls[0]},
		{"OS_CACERT", ca},
		{"OS_USERNAME", p.User},
		{"OS_PASSWORD", p.Password},
	}
	if p.Sites == nil { // during a move, that client must keep talking to Ironic
		variables = append(variables, baremetal...)
	}

	for _, v := range variables {
		script = fmt.Appendf(script, "export %s='%s'\n", v[0], strings.ReplaceAll(v[1], "'", `'\''`))
	}
	return script
}
