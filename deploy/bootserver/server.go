// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"ferrite/deploy/boot"
	"ferrite/deploy/image"
	"ferrite/node"
	"ferrite/persistence"
)

// Config holds the settings of the boot server.
type Config struct {
	Listen  string   `setting:"boot_listen"`          // host:port of plain HTTP, as firmware has no certificates; "" = the site serves the files
	URL     string   `setting:"boot_url"`             // of that, for machines; "" = this conductor's own address
	Folders []string `setting:"boot_folders"`         // whose files may be served
	API     string   `setting:"agent_api_url"`        // where agents find the API
	Append  string   `setting:"kernel_append_params"` // of the agent's kernel

	DownloadSource string `setting:"boot_download_source"` // "http" = machines are redirected to kernels and ramdisks without secrets

	SecretVolumeURLs bool `setting:"dhcp.secret_volume_urls"` // a node's boot.SecretKey is demanded

	InspectAppend string `setting:"inspector.extra_kernel_params"` // added for inspection
	UnknownCards  bool   `setting:"inspector.boot_unknown_cards"`  // see seeksMachine
	RedfishAPI    string `setting:"deploy.external_callback_url"`  // replaces API for virtual media and HTTPS boot; "" = it does not
	RedfishAppend string `setting:"redfish.kernel_append_params"`  // replaces Append for virtual media and HTTPS boot; "" = it does not

	DefaultBootMode string `setting:"deploy.default_boot_mode"` // of nodes that name none, and whose BMC reports none

	Bootloader string   `setting:"bootloader"`               // URL of GRUB for ISO images; "" = the distribution's
	GRUBConfig string   `setting:"grub_config_path"`         // where that GRUB looks on the CD
	BMCURL     string   `setting:"deploy.external_http_url"` // the boot server as BMCs reach it; "" = as machines do
	TFTP       string   `setting:"tftp_listen"`              // "" = off
	ProxyDHCP  []string `setting:"proxy_dhcp_interfaces"`    // none = off

	BootloaderByArch []string `setting:"bootloader_by_arch"`             // as ARCH:URL
	IPXENames        []string `setting:"pxe.ipxe_bootfile_name_by_arch"` // see boot.IPXENames

	TLS TLSConfig
	// AgentTrust returns the current boot.TrustArchive of agent.api_ca_file; nil = ramdisks get none.
	AgentTrust func() []byte
}

// Server serves what machines boot and install. Its fields do not change once it is in use.
type Server struct {
	Config
	Addr   *net.TCPAddr                      // of the listener
	Store  func() (persistence.Store, error) // fails while the conductor starts
	Keys   Keys
	Cache  *image.Cache
	Logger *slog.Logger

	TLSAddr *net.TCPAddr // of the second listener; nil = none

	Discovery bool // unknown machines boot the inspection ramdisk

	// CatalogAPI returns the API's URL in Keystone's catalog. If it fails or is nil, agents get API.
	CatalogAPI func(context.Context) (string, error)
	// BootFiles returns the URLs of the kernel and the ramdisk that a node boots.
	BootFiles func(*node.Node) (kernel, ramdisk string)
	// ReadyISO returns the URL of a ready-made ISO image that a node boots instead, or "".
	ReadyISO func(*node.Node) string
	// Drivers say whether a node's network driver adds network data to its CD.
	Drivers node.Drivers
	// DiskImage returns the image that a node is being deployed from, if the cache serves it.
	DiskImage func(*node.Node) (image.Source, bool)
	// DefaultImage reports whether the settings name a Glance image as a kernel or a ramdisk; nil = they name none.
	DefaultImage func(id string) bool
	// Do hands a message to a node's owner; nil = boot progress is not recorded.
	Do func(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error)

	progress    sync.Map // progressKey of the reports that are pending
	cds         sync.Map // *cdReads by the UUIDs of the nodes that boot from a CD
	prefetching sync.Map // URLs of the ramdisks that prefetch waits for
}

const (
	urlLifetime = 24 * time.Hour   // a URL also ends with its node's operation
	cacheWait   = 45 * time.Second // for a file that this conductor still lacks: an agent gives up after 60 s of silence
)

// Handler answers below /boot/, /images/, /media/, /firmware/ and /install/.
func (s *Server) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/boot/", s.byListener(boot.Handler{Machines: s, Keys: s.signingKeys, URL: s.URL, EFI: s.ipxeByHTTP()}))
	mux.Handle("GET /boot.ipxe", http.RedirectHandler("/boot/ipxe", http.StatusFound)) // what DHCP servers name for Ironic
	mux.HandleFunc("GET /images/{sum}/{signature}/{file}", s.serveImage)
	mux.HandleFunc("GET /media/{signature}/{file}", s.serveISO)
	mux.HandleFunc("GET /media/{signature}/removable/{file}", s.serveRemovable)
	mux.HandleFunc("GET /firmware/{signature}/{node}/{id}/{file}", s.serveFirmware)
	install := &installers{s: s}
	mux.Handle("/install/{signature}/{node}/{what}", install)
	mux.Handle("/install/{signature}/{node}/{what}/{file...}", install)
	return mux
}

// ipxeFolder is where Debian's package ipxe keeps its programs.
const ipxeFolder = "/usr/lib/ipxe"

// find looks for a boot program in boot_folders and then in the distribution's folder; "" = it is in none.
func (s *Server) find(name, distribution string) string {
	for _, folder := range append(slices.Clone(s.Folders), distribution) {
		file := filepath.Join(folder, name)
		if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
			return file
		}
	}
	return ""
}

func (s *Server) sign(subject string, lifetime time.Duration) string {
	return boot.Sign(s.signingKeys()[0], subject, time.Now().Add(lifetime))
}

// signedNode checks a request's signature and reads its node. If it returns nil, it has answered the request.
func (s *Server) signedNode(w http.ResponseWriter, r *http.Request, uuid string, keys keysOf, subject func(*node.Node) string) *node.Node {
	store, err := s.Store()
	if err != nil {
		unavailable(w, err)
		return nil
	}
	ctx, cancel := context.WithTimeout(r.Context(), 2*time.Second)
	defer cancel()
	_, _ = store.ReadIndex(ctx) // without a leader the replica will do: a BMC does not repeat a failed read
	n, ok := store.Node(uuid)
	if !ok || boot.Check(keys(n), subject(n), r.PathValue("signature"), time.Now()) != nil {
		http.Error(w, "the URL has expired, or this cluster has not signed it", http.StatusForbidden)
		return nil
	}
	return n
}

func unavailable(w http.ResponseWriter, err error) {
	w.Header().Set("Retry-After", "10")
	http.Error(w, err.Error(), http.StatusServiceUnavailable)
}

// bmcBaseURL is where a node's BMC finds the boot server.
func (s *Server) bmcBaseURL(n *node.Node, bmcHost string, secure bool) (string, error) {
	if base := cmp.Or(text(n.DriverInfo, "external_http_url"), s.BMCURL); base != "" {
		return strings.TrimRight(base, "/"), nil
	}
	return s.urlFor(bmcHost, secure)
}

// baseURL is where a host finds the boot server: boot_url, or else the address of this conductor that faces the host.
func (s *Server) baseURL(host string) (string, error) {
	if s.URL != "" {
		return strings.TrimRight(s.URL, "/"), nil
	}
	own, err := ownAddress(s.Addr, host)
	return "http://" + own, err
}

// ownAddress is where a host reaches one of this conductor's listeners.
func ownAddress(listener *net.TCPAddr, host string) (string, error) {
	if !listener.IP.IsUnspecified() {
		return listener.String(), nil
	}
	port := strconv.Itoa(listener.Port)
	route, err := net.DialTimeout("udp", net.JoinHostPort(host, port), 5*time.Second) // selects a source address and sends nothing
	if err != nil {
		return "", fmt.Errorf("the address at which %q reaches this conductor is unknown: %w; set boot_url", host, err)
	}
	defer route.Close()
	own, _, err := net.SplitHostPort(route.LocalAddr().String())
	return net.JoinHostPort(own, port), err
}

func text(m map[string]any, key string) string { s, _ := m[key].(string); return s }
