// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	maxPaths = 16  // to one volume; further ones are left to the operating system
	maxLogin = 255 // bytes of a name or secret
	maxLUN   = 0xffff
)

// Volume is an iSCSI volume as iPXE reaches it.
type Volume struct {
	paths        []string // root paths of RFC 4173
	user, secret string   // of CHAP; "" = none
}

// SAN is what a machine boots from.
type SAN struct {
	Initiator string
	Volumes   []Volume // the root volume first
	Secret    string   // it must be in the URL of the request; "" = the machine's address is enough
}

// SecretKey is the key of driver_internal_info that holds a SAN's Secret. The driver that has put it into the machine's DHCP options sets it.
const SecretKey = "boot_url_secret"

// SecretPath returns the folder of the scripts for a machine with that secret, which may be "".
func SecretPath(secret string) string {
	if secret == "" {
		return "/boot/"
	}
	return "/boot/secret/" + url.PathEscape(secret) + "/"
}

var errNoSecret = errors.New("the volumes are shown only at the URL in the DHCP options of the Neutron port, see dhcp.secret_volume_urls")

// Names that stand in a script as they are. They have none of the characters to which iPXE gives a meaning.
var (
	iscsiName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._:@+=-]{0,222}$`)
	hostName  = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$`)
)

// ParseVolume reads the properties of an iSCSI volume target, which have the keys of Cinder's connection data. Errors name no secret.
func ParseVolume(properties map[string]any) (v Volume, err error) {
	portals, _ := properties["target_portals"].([]any)
	if len(portals) == 0 {
		portals = []any{properties["target_portal"]}
	}
	for i, portal := range portals[:min(len(portals), maxPaths)] {
		of := func(key string) any { // a list that is too short has one value for all paths
			if all, _ := properties[key+"s"].([]any); len(all) > 0 {
				return all[min(i, len(all)-1)]
			}
			return properties[key]
		}
		path, err := rootPath(portal, of("target_iqn"), of("target_lun"))
		if err != nil {
			return Volume{}, err
		}
		if !slices.Contains(v.paths, path) {
			v.paths = append(v.paths, path)
		}
	}
	v.user, _ = properties["auth_username"].(string)
	v.secret, _ = properties["auth_password"].(string)
	switch {
	case v.user != "" && strings.Trim(v.secret, "*") == "":
		return Volume{}, errors.New("auth_password is missing or masked: wanted the CHAP secret of auth_username")
	case max(len(v.user), len(v.secret)) > maxLogin:
		return Volume{}, fmt.Errorf("auth_username or auth_password is too long: wanted at most %d bytes", maxLogin)
	}
	return v, nil
}

func rootPath(portal, target, lun any) (string, error) {
	at, _ := portal.(string)
	host, port, err := net.SplitHostPort(at)
	if err != nil {
		host, port = strings.Trim(at, "[]"), ""
	}
	ip, _ := netip.ParseAddr(host)
	six := ip.Is6() && ip.Zone() == ""
	if _, err := strconv.ParseUint(cmp.Or(port, "0"), 10, 16); err != nil || !six && !hostName.MatchString(host) {
		return "", fmt.Errorf("target_portal is %.100q: wanted HOST:PORT", at)
	}
	if six {
		host = "[" + ip.String() + "]"
	}
	name, _ := target.(string)
	if !iscsiName.MatchString(name) {
		return "", fmt.Errorf("target_iqn is %.100q: wanted a name like iqn.2010-10.org.openstack:volume-1", name)
	}
	text, _ := json.Marshal(lun) // a number of any type, or its digits
	unit, err := strconv.ParseUint(strings.Trim(string(text), `"`), 10, 64)
	if lun != nil && (err != nil || unit > maxLUN) {
		return "", fmt.Errorf("target_lun is %.100s: wanted a number from 0 to %d", text, maxLUN)
	}
	return fmt.Sprintf("iscsi:%s::%s:%x:%s", host, port, unit, name), nil // iPXE reads the LUN as hexadecimal
}

// script attaches the volumes and boots the first. If that fails it asks again for a script, because the volumes' data may have changed.
// It never goes on to the machine's disk, which holds no instance.
func (s SAN) script(again string) string {
	var b strings.Builder
	b.WriteString("#!ipxe\nimgfree\n")
	set(&b, "initiator-iqn", s.Initiator)
	for i, v := range s.Volumes {
		v.login(&b)
		for _, way := range v.ways(i == 0) { // a volume that could not be described stays hooked
			fmt.Fprintf(&b, "sanhook --drive %#[1]x %[2]s && goto hooked%[3]d ||\nsanunhook --drive %#[1]x ||\n", firstDrive+i, way, i)
		}
		fmt.Fprintf(&b, "goto failed\n:hooked%d\n", i)
	}
	if len(s.Volumes) > 1 { // iPXE reads the settings again when it reconnects
		s.Volumes[0].login(&b)
	}
	fmt.Fprintf(&b, "sanboot --drive %#x ||\n:failed\necho The iSCSI volume could not be booted. Trying again in 10 seconds.\n", firstDrive)
	for i := range s.Volumes {
		fmt.Fprintf(&b, "sanunhook --drive %#x ||\n", firstDrive+i)
	}
	fmt.Fprintf(&b, ":again\nsleep 10\nchain --replace %s || goto again\n", again)
	return b.String()
}

// ways returns the arguments of sanhook to try in turn. iPXE describes each path to the operating system in a table (iBFT), which in
// a BIOS has room for only two or three. The root volume must be in it, if only with one path; other volumes need not.
func (v Volume) ways(root bool) []string {
	all := strings.Join(v.paths, " ")
	switch {
	case !root:
		return []string{all, "--no-describe " + all}
	case len(v.paths) > 1:
		return append([]string{all}, v.paths...)
	}
	return v.paths
}

// firstDrive is the BIOS's number of the first disk.
const firstDrive = 0x80

func (v Volume) login(b *strings.Builder) {
	set(b, "username", v.user)
	set(b, "password", v.secret)
}

// set writes a setting as hexadecimal bytes, so that no value can be read as a command or a variable.
func set(b *strings.Builder, name, value string) {
	if value == "" {
		fmt.Fprintf(b, "clear %s\n", name)
	} else {
		fmt.Fprintf(b, "set %s:hex %s\n", name, strings.ReplaceAll(fmt.Sprintf("% x", value), " ", ":"))
	}
}
