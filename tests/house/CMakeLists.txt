foreach(name arrows groups links messages names rules words)
  add_test(NAME house.${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(house.${name} PROPERTIES LABELS house TIMEOUT 60)
endforeach()
