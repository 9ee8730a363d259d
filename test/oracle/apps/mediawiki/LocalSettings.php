<?php
// What the installer writes, without the defaults.
$wgSitename = 'Harbour wiki';
$wgServer = 'http://wiki.example.test';
$wgScriptPath = '';
$wgArticlePath = '/wiki/$1';
$wgDBtype = 'postgres';
$wgDBserver = 'postgresql';
$wgDBname = $wgDBuser = 'mediawiki';
$wgDBpassword = getenv('POSTGRES_PASSWORD');
$wgDBmwschema = 'mediawiki';
$wgMainCacheType = CACHE_ACCEL;
$wgCacheDirectory = '/tmp/mediawiki';
$wgSecretKey = getenv('MEDIAWIKI_SECRET');
$wgEnableEmail = false;
$wgPingback = false;
$wgDefaultSkin = 'vector';
wfLoadSkin('Vector');
