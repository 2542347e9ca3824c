faultline_test(store_test LABEL unit
  SOURCES
    atomic_file_test.cpp
    campaign_journal_test.cpp
    evidence_file_test.cpp
    file_failures_test.cpp
    interval_history_test.cpp
    journal_flusher_test.cpp
    journal_test.cpp
    jsonl_test.cpp
    run_directory_test.cpp
  LINK faultline_store)
