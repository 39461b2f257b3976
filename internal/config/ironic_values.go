// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// unused says why an option of Ironic's has no effect.
type unused string

func (u unused) Error() string { return string(u) }

// errOtherRow leaves an option to another row of counterparts.
const errOtherRow = unused("")

// hostName turns an IPv6 address, which Metal3 writes there, into a name that NATS subjects and certificates can hold.
func hostName(_ *Config, text string) (string, error) {
	addr, err := netip.ParseAddr(strings.Trim(text, "[]"))
	if err == nil && addr.Is6() {
		if text = strings.ReplaceAll(addr.WithZone("").String(), ":", "-"); text[0] == '-' {
			text = "0" + text
		}
	}
	return text, nil
}

// choice converts a boolean to one of two words. Any other text stays, for the option to refuse.
func choice(yes, no string) func(*Config, string) (string, error) {
	return func(_ *Config, text string) (string, error) {
		if on, ok := boolean(text); ok {
			return map[bool]string{true: yes, false: no}[on], nil
		}
		return text, nil
	}
}

// ifSSL takes a certificate or key. Without enable_ssl_api, those of [ssl] are for Ironic's JSON-RPC.
func ifSSL(c *Config, text string) (string, error) {
	if !isTrue(c.ignored["api.enable_ssl_api"].text) {
		return "", unused("api.enable_ssl_api is not set")
	}
	c.used["api.enable_ssl_api"] = true
	return text, nil
}

// apiAddress joins host_ip and port. The address stays closed if it would be less protected than the file says or than api_listen
// allows. That is no error, because earlier versions started with such a file.
func apiAddress(c *Config, _ string) (string, error) {
	if c.String("api.unix_socket") != "" {
		return "", unused("api.unix_socket replaces it")
	}
	host, port, _ := net.SplitHostPort(c.String("api_listen"))
	host = cmp.Or(strings.Trim(c.ignored["api.host_ip"].text, "[]"), host)
	port = cmp.Or(c.ignored["api.port"].text, port)
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return "", fmt.Errorf("api.port is %q: wanted a number up to 65535", port)
	}
	listen := net.JoinHostPort(host, port)
	switch {
	case Loopback(listen):
	case c.String("auth_strategy") == "noauth" && !c.Bool("insecure") && !c.leavesKeystoneOut():
		return "", withheld(fmt.Sprintf("with auth_strategy noauth, everybody who reaches %s could drive your machines, so the API stays at %s. "+
			"Use http_basic, or pass --insecure if that is wanted", listen, c.String("api_listen")))
	case isTrue(c.ignored["api.enable_ssl_api"].text) && !c.HTTPS():
		return "", withheld(fmt.Sprintf("api.enable_ssl_api is set without a certificate, so the API stays at %s: %s", c.String("api_listen"), useTLS))
	}
	return listen, nil
}

// agentURL takes Ironic's address for agents, unless Ferrite's own api_listen offers them another port. Then the URL is likely that of an
// Ironic that still runs, or once ran, beside Ferrite. An API on loopback is reached only through a proxy, which may have any port.
func agentURL(c *Config, text string) (string, error) {
	listen := c.get("api_listen")
	_, port, _ := net.SplitHostPort(listen.text)
	u, err := url.Parse(text)
	if err == nil && !listen.translated && !Loopback(listen.text) && u.Port() != port {
		return "", unused("it names another port than api_listen. If it leads there, set agent_api_url to it")
	}
	return text, nil
}

// withheld is like unused, but "config check" fails for it.
type withheld string

func (w withheld) Error() string { return string(w) }

// privatePaths are the settings that name keys, logins, or the data and images of all projects.
const privatePaths = "data_dir image_cache_dir cluster_key_file tls_key tls_ca_key api_tls_key boot_tls_key htpasswd_file nats_htpasswd_file oci.authentication_config"

// servedFolders takes the folders of file:// URLs, unless one would let users read secrets. Ironic keeps them out of the system's
// folders whatever the option says.
func servedFolders(c *Config, text string) (string, error) {
	system := []string{"/etc", "/proc", "/sys", "/dev", "/run", "/boot"}
	for folder := range strings.SplitSeq(text, ",") {
		if folder = strings.TrimSpace(folder); folder == "" {
			continue
		}
		if !filepath.IsAbs(folder) || slices.ContainsFunc(system, func(top string) bool { return within(top, folder) || within(folder, top) }) {
			return "", unused(fmt.Sprintf("%q is no absolute path outside the system's folders: set boot_folders", folder))
		}
		for _, key := range keys(privatePaths) {
			if c.String(key) != "" && within(folder, c.String(key)) {
				return "", unused(fmt.Sprintf("users could read %s, which lies in %s: set boot_folders", key, folder))
			}
		}
	}
	return text, nil
}

// within reports whether a path is a folder or lies below it.
func within(folder, path string) bool {
	abs, err := filepath.Abs(path)
	if err != nil {
		return true
	}
	rest, err := filepath.Rel(folder, abs)
	return err == nil && filepath.IsLocal(rest)
}

// webServer splits a URL that the boot server could have: plain HTTP, no login and no path.
func webServer(text string) (host, port string, ok bool) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" || u.Host == "" || u.User != nil || strings.Trim(u.Path, "/") != "" {
		return "", "", false
	}
	return u.Hostname(), cmp.Or(u.Port(), "80"), true
}

// bootAddress lets the boot server take the place of Ironic's web server. As a rule that server stays, because it also has the
// site's ramdisk and images, and its port is taken.
func bootAddress(c *Config, text string) (string, error) {
	host, port, ok := webServer(text)
	kernels := c.String("deploy_kernel") + c.String("deploy_kernel_by_arch")
	if !ok || !strings.Contains(kernels, "file://") || strings.Contains(kernels, text) || len(c.Strings("boot_folders")) == 0 {
		return "", errOtherRow
	}
	if net.ParseIP(host) == nil && host != "localhost" {
		host = "" // a name may be that of a balancer
	}
	return net.JoinHostPort(host, port), nil
}

func bootURL(c *Config, text string) (string, error) {
	_, port, ok := webServer(text)
	_, listens, err := net.SplitHostPort(c.String("boot_listen"))
	switch {
	case err != nil:
		return "", unused("it names Ironic's web server. To let conductors serve boot files, set boot_listen, like 0.0.0.0:6386")
	case !ok || port != listens:
		return "", unused("it names another web server than boot_listen. If it leads there, set boot_url to it")
	}
	return strings.TrimRight(text, "/"), nil
}

func downloadSource(c *Config, text string) (string, error) {
	if strings.EqualFold(text, "local") && c.String("boot_listen") == "" {
		return "", unused("conductors serve images only with boot_listen")
	}
	return text, nil
}

// cacheSize only raises the limit: Ironic exceeds its own for images in use, so sites set it below the size of one.
func cacheSize(c *Config, text string) (string, error) {
	if mb, err := strconv.Atoi(text); err == nil && mb < c.Int("image_cache_size_mb") {
		return "", unused("here a smaller cache would refuse large images. Set image_cache_size_mb if that is wanted")
	}
	return text, nil
}

// noEffect reports whether an error is a reason to ignore an option.
func noEffect(err error) bool {
	return errors.As(err, new(unused)) || errors.As(err, new(withheld)) || errors.Is(err, errReference)
}
