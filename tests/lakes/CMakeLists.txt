# The matrix itself runs by ./dev test --lakes.
add_test(NAME house.lakes_guide COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/guide.py --check)
set_tests_properties(house.lakes_guide PROPERTIES LABELS house TIMEOUT 60)
