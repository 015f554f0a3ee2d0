#!/usr/bin/env node
// The command `chronik-server` as npm installs it, also where there is no shell.
require('./portable.cjs')('main', 'chronik-server');
