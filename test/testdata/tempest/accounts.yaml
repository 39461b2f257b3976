# Each test class locks one admin of any scope, chosen at random, and then a system admin: so both must be system admins.
- {username: admin@system, password: "@PASSWORD@", system: all, roles: [admin]}
- {username: ADMIN@system, password: "@PASSWORD@", system: all, roles: [admin]}
