faultline_test(images_test LABEL unit SOURCES
  image_store_test.cpp
  made_images.cpp
  root_builder_test.cpp
  LINK faultline_images)
