// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"os"
	"regexp"
	"slices"
	"time"

	"ferrite/actors"
	"ferrite/actors/monitor/sensors"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cluster/conductor/internal/catalogurl"
	"ferrite/cluster/conductor/internal/rabbit"
	"ferrite/cluster/conductor/internal/unixsocket"
	"ferrite/console"
	"ferrite/deploy/bootserver"
	imagecache "ferrite/deploy/image"
	"ferrite/deploy/imageserver"
	"ferrite/deploy/imageserver/registry"
	"ferrite/deploy/inspect"
	"ferrite/deploy/ramdisklogs"
	"ferrite/httpapi"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/internal/config"
	"ferrite/internal/host/logqueue"
	"ferrite/internal/netutil/ciphers"
	"ferrite/internal/netutil/urlhosts"
	"ferrite/internal/openstack"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/notify/nova"
	"ferrite/persistence/erasures"
	"ferrite/persistence/state"
)

// Config is what one conductor runs with. Defaults gives a lone conductor on loopback. Tags name the settings that fields hold, here
// and in the parts' own types (internal/config).
type Config struct {
	Name    string   // stable name: reservation, conductor, publisher ids; default the host's name
	DataDir string   `setting:"data_dir"` // log, state and cluster.key; made when missing
	Key     []byte   // 32 bytes, the cluster key; nil = read or make cluster.key in DataDir
	Keys    [][]byte // further keys; they only decrypt until a rotation makes one of them the active key
	KeyFile string   // where Key and Keys were read from, and where a new one is kept when it is rotated; "" = nowhere
	Group   string   `setting:"conductor_group"`
	Version string   // of the binary, for metrics and responses
	Logger  *slog.Logger

	actors.Settings  // power sync and operations; SubnetTopic follows from Topics
	state.Bounds     // outbox and disk
	History          actors.HistoryLimit
	Erasures         erasures.Limits
	JobRetention     time.Duration `setting:"bulk_job_retention"`
	MaxDowntime      time.Duration `setting:"max_downtime"`
	MaxTeardowns     int           `setting:"max_teardowns_per_hour"`
	BaselineInterval time.Duration `setting:"baseline_read_interval"`
	Health           HealthSettings
	JobsPerProject   int `setting:"bulk_jobs_per_project"`

	Cluster *Cluster // nil = a lone conductor
	// Waiting is called every few seconds with what is missing while startup waits for other conductors; it may be nil.
	Waiting func(c Liveness, missing string)
	// Restart replaces the process with a new one, which repairs the data folder; nil = the process exits.
	Restart func()
	// LogOutput is the queue that Logger writes to, for the metrics; may be nil.
	LogOutput *logqueue.Queue
	// Exit ends the process at once, as after a failed write; nil = os.Exit.
	Exit func(code int)
	// ListenTCP opens the ports of the API, the boot server and the log, so that tests can run on a fake clock; nil = net.Listen.
	ListenTCP func(network, address string) (net.Listener, error)
	// OnEffect sees each effect before it is performed, so that tests can compare it with what a machine undergoes; nil = nobody does.
	OnEffect func(*node.Node, node.Effect)

	APIListen      string       `setting:"api_listen"` // host:port; port 0 = any
	APIListener    net.Listener // instead of APIListen
	APITLS         *tls.Config  // nil = plain HTTP
	APITLSLimits   APITLSLimits
	PublicEndpoint string   `setting:"public_endpoint"` // base of links, "" = from the request
	APIHosts       []string `setting:"api_hosts"`       // see httpapi.Config.Hosts
	UIPlace        []string `setting:"ui_place"`        // see httpapi.Config.Place
	VNC            httpapi.VNC
	APISocket      unixsocket.Config
	Catalog        catalogurl.Config
	APILimits      httpapi.Limits // limits on the resources that clients can tie up
	Guards         httpapi.Guards
	Proxy          httpapi.Proxy
	AuthStrategy   string `setting:"auth_strategy"` // "noauth", "http_basic" or "keystone"
	HtpasswdFile   string `setting:"htpasswd_file"`
	RolesFile      string `setting:"roles_file"`
	NetworkTraits  string `setting:"trait_based_networking_config_file"`
	Keystone       Keystone
	Company        sso.Settings
	PprofListen    string `setting:"pprof_listen"` // loopback host:port, "" = off

	NATSListen         string      `setting:"nats_listen"`         // embedded server; "" = none
	NATSHtpasswdFile   string      `setting:"nats_htpasswd_file"`  // users who may subscribe there; "" = everybody
	NATSURL            string      `setting:"nats_url"`            // existing NATS instead
	NATSJetStream      bool        `setting:"nats_jetstream"`      // with NATSURL: a stream there takes the notifications, and acknowledges each
	NotificationLevel  string      `setting:"notification_level"`  // "" = nothing is sent
	NotificationFormat string      `setting:"notification_format"` // "bare" or "oslo"
	Topics             []string    `setting:"versioned_notifications_topics"`
	NovaPower          bool        `setting:"nova.send_power_notifications"`
	Nova               nova.Config // Nova's endpoint; none = no callbacks
	Rabbit             rabbit.Settings

	DrainTimeout time.Duration `setting:"graceful_shutdown_timeout"`
	ServeOn      time.Duration // how long requests are still served after /readyz has turned red

	drivers.Config
	Boot   bootserver.Config // what agents are booted from
	Images imagecache.Config // the cache of what they install
	// ImageSources are further kinds of servers of disk images.
	ImageSources []ImageSource

	ImageServers imageserver.Config // where it comes from
	Registries   registry.Config

	Sensors sensors.Settings

	RamdiskLogs ramdisklogs.Settings

	Console          console.Settings
	ConsoleAccess    []string `setting:"console_access"`
	TypeThroughShell bool     `setting:"console_type_through_shell"`

	Inspect   inspect.Config
	Discovery httpapi.Discovery

	PreflightFailure string `setting:"preflight_failure"` // "refuse" or "fail"

	subnetSettle time.Duration // see actors.Config; 0 = its default: tests are quicker
}

// Liveness is the part of a [Conductor] that may be used before its start has ended.
type Liveness interface {
	Alive(context.Context) error
}

// Defaults returns the default configuration: a lone conductor.
func Defaults() Config {
	name, err := os.Hostname()
	if err != nil || name == "" {
		name = "ferrite"
	}
	return config.Defaults(Config{
		Name: name, Logger: slog.Default(), ServeOn: time.Second, Config: drivers.Defaults(), Settings: actors.Settings{Policy: drivers.Builtin().Policy()},
	})
}

// hostName matches the conductor names that clients and notifications can use.
var hostName = regexp.MustCompile(`^[A-Za-z0-9_]([A-Za-z0-9._-]{0,254})$`)

// Validate returns an error that names the invalid setting.
func (c Config) Validate() error {
	switch {
	case c.Name == "":
		return fmt.Errorf("name is empty: wanted this conductor's stable name")
	case !hostName.MatchString(c.Name):
		return fmt.Errorf("name is %q: wanted letters, digits, dots, - and _, 255 at most, like a host's name", c.Name)
	case c.DataDir == "":
		return fmt.Errorf("data_dir is empty: wanted a folder for log and state")
	case c.AuthStrategy != "noauth" && c.AuthStrategy != "http_basic" && c.AuthStrategy != "keystone":
		return fmt.Errorf("auth_strategy is %q: wanted noauth, http_basic or keystone", c.AuthStrategy)
	case c.AuthStrategy == "http_basic" && c.HtpasswdFile == "":
		return fmt.Errorf("auth_strategy is http_basic, but htpasswd_file is empty: wanted a file of user:bcrypt lines")
	case c.Direct.DownloadSource == "local" && c.Boot.Listen == "":
		return fmt.Errorf("image_download_source is local, but boot_listen is empty: wanted an address at which machines fetch images")
	case c.Redfish.FirmwareSource == "local" && c.Boot.Listen == "":
		return fmt.Errorf("redfish.firmware_source is local, but boot_listen is empty: wanted an address at which BMCs fetch images")
	case c.PprofListen != "" && !config.Loopback(c.PprofListen):
		return fmt.Errorf("pprof_listen is %q: wanted a loopback address", c.PprofListen)
	}
	if c.AuthStrategy == "keystone" {
		if err := c.Keystone.Validate(); err != nil {
			return err
		}
	}
	if c.Cluster != nil {
		if err := c.Cluster.Validate(); err != nil {
			return err
		}
	}
	if err := c.Inspect.Validate(); err != nil {
		return err
	}
	if types := c.Policy.HardwareTypes; c.Discovery.Enabled && len(types) > 0 && !slices.Contains(types, c.Discovery.Driver) {
		return fmt.Errorf("auto_discovery.driver is %q: wanted one of enabled_hardware_types, which has %s", c.Discovery.Driver, prose.And(types))
	}
	if err := c.Descriptors().Validate(); err != nil {
		return err
	}
	if err := urlhosts.List(c.Images.ProjectHosts).Validate(); err != nil {
		return err
	}
	if err := c.Glance.Account.Validate(openstack.Image); err != nil && c.servesGlance() {
		return err
	}
	if err := c.Catalog.Account.Validate(openstack.BareMetal); err != nil && c.asksCatalog() {
		return err
	}
	if err := c.APISocket.Validate(); err != nil {
		return err
	}
	if err := ciphers.Limits(c.APITLSLimits).Validate("api."); err != nil {
		return err
	}
	if err := c.Direct.AgentTLS.Validate(); err != nil {
		return err
	}
	if err := c.Direct.ByArch.Validate(); err != nil {
		return err
	}
	if _, _, err := c.imageServers(); err != nil {
		return err
	}
	if err := c.Boot.Validate(); err != nil {
		return err
	}
	if err := c.Sensors.Validate(); err != nil {
		return err
	}
	if err := c.Console.Validate(); err != nil {
		return err
	}
	if _, err := policy.New(policy.Settings{ConsoleAccess: c.ConsoleAccess}); err != nil {
		return err
	}
	if err := httpapi.CheckPlace(c.UIPlace); err != nil {
		return err
	}
	return c.checkMessaging()
}
