-- The catalogs are left out, since they would take most of the time.
SELECT format('VACUUM ANALYZE %I', tablename) FROM pg_tables WHERE schemaname = 'public' \gexec
CHECKPOINT;
