# Copyright 2026 The Ferrite Authors
# SPDX-License-Identifier: Apache-2.0
"""Reads defaults and sites as JSON, and prints oslo.policy's verdict on each question of each site."""
import json
import logging
import sys
import tempfile

from oslo_config import cfg
from oslo_policy import policy


def default(rule):
    old = None
    if rule['Old']:
        old = policy.DeprecatedRule(rule['Former'], rule['Old'], deprecated_reason='-', deprecated_since='-')
    return policy.RuleDefault(rule['Name'], rule['Text'], deprecated_rule=old, scope_types=rule['Scopes'])


def verdict(enforcer, question):
    try:
        return bool(enforcer.enforce(question['Rule'], {**question['Caller'], **question['Target']}, question['Caller']))
    except Exception:  # a cycle or a broken format, for which a service answers 500
        return None


def verdicts(site, defaults):
    with tempfile.NamedTemporaryFile('w', suffix='.yaml') as file:
        json.dump(site['Rules'], file)
        file.flush()
        conf = cfg.ConfigOpts()
        conf([], default_config_files=[], default_config_dirs=[])
        enforcer = policy.Enforcer(conf, policy_file=file.name)
        conf.set_override('policy_dirs', [], 'oslo_policy')
        conf.set_override('enforce_new_defaults', not site['OldDefaults'], 'oslo_policy')
        conf.set_override('enforce_scope', not site['AnyScope'], 'oslo_policy')
        enforcer.register_defaults(defaults)
        enforcer.load_rules()
        enforcer.use_conf = False
        return [verdict(enforcer, question) for question in site['Questions']]


logging.disable(logging.CRITICAL)
given = json.load(sys.stdin)
registered = [default(rule) for rule in given['Defaults']]
json.dump([verdicts(site, registered) for site in given['Sites']], sys.stdout)
